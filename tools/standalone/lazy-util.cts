// commander's alias for node:util, which takes milliseconds to load. Only the help needs it.
module.exports = { stripVTControlCharacters: (text: string) => require('node:util').stripVTControlCharacters(text) };
