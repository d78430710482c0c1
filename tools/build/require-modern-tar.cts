// Replaces modern-tar in the library for `require`. The package is an ES module, which Node.js can require and Jest cannot.
try {
  module.exports = require('modern-tar');
} catch {
  // Under Jest, this is still the loader of Node.js.
  module.exports = require('node:module')._load(require.resolve('modern-tar'));
}
