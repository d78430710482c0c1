// What `import` and `require` of `etcdctl/client` give.
try {
  module.exports = require('../dist/library/client.cjs');
} catch (error) {
  const script = require('node:path').join(__dirname, '..', 'dist', 'library', 'client.cjs');
  if (error.code !== 'MODULE_NOT_FOUND' || require('node:fs').existsSync(script)) throw error;
  throw new Error(`etcdctl: ${require('./not-built.js')(script)}`, { cause: error });
}
