// What `import` and `require` of `etcdctl/operations` give.
try {
  module.exports = require('../dist/library/operations.cjs');
} catch (error) {
  if (error.code !== 'MODULE_NOT_FOUND') throw error;
  const script = require('node:path').join(__dirname, '..', 'dist', 'library', 'operations.cjs');
  throw new Error(`etcdctl: ${require('./not-built.js')(script)}`, { cause: error });
}
