// Replaces @bufbuild/protobuf/wire in the command lines. Its entry point also loads reflection, which would add an
// eighth to the time of a `get`, so this takes only the file with the reader and the writer.
const entryPoint = require.resolve('@bufbuild/protobuf/wire');
const file = entryPoint.replace(/index\.js$/, 'binary-encoding.js');
module.exports = require(require('node:fs').existsSync(file) ? file : entryPoint);
