import { consumeOnce } from '../../../lib/index.ts';
import { effect } from './effect.ts';
import { ownFile } from './old-package.cjs';

export const handler = consumeOnce({ scope: 'orders' }, async () => effect(ownFile));
