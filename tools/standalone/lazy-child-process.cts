// The bundler's alias for node:child_process, which takes milliseconds to load. Loads it on first use.
module.exports = new Proxy({}, { get: (_, name) => require('node:child_process')[name] });
