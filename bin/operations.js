// What `import` and `require` of `etcdctl/operations` give.
try {
  module.exports = require('../dist/library/operations.cjs');
} catch (error) {
  const script = require('node:path').join(__dirname, '..', 'dist', 'library', 'operations.cjs');
  if (error.code !== 'MODULE_NOT_FOUND' || require('node:fs').existsSync(script)) throw error;
  throw new Error(`etcdctl: ${require('./not-built.js')(script)}`, { cause: error });
}
