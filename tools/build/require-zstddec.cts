// Replaces zstddec in the library for `require`. The package is an ES module, which Node.js can require and Jest cannot.
try {
  module.exports = require('zstddec/stream');
} catch {
  // Under Jest, this is still the loader of Node.js.
  module.exports = require('node:module')._load(require.resolve('zstddec/stream'));
}
