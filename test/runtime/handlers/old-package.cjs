// Like many packages, it looks for its own files as soon as it is loaded.
const { relative } = require('node:path');

exports.ownFile = relative(__dirname, __filename);
