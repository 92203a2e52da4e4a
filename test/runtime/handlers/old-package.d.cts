export const ownFile: string;
