#!/usr/bin/env node
// Runs a tool of dist/: two scripts, each a table of modules. The second is read only when a module in it is needed.
const { existsSync } = require('node:fs');
const path = require('node:path');
const { requireTable } = require('./code-cache.js');

/** The packages that are ES modules only. Before 20.19 and 22.12, Node.js cannot `require` them. */
const ES_MODULES = [
  '@noble/ciphers/salsa.js',
  'ansi-escapes',
  'chalk',
  'log-update',
  'modern-tar',
  'unbash',
  'zstddec/stream',
];

const dist = path.join(__dirname, '..', 'dist');
const loaded = new Map();

function launch(tool) {
  if (process.features.require_module) return run(tool);
  const imports = ES_MODULES.map(async (name) => {
    loaded.set(name, { exports: { __esModule: true, ...(await import(name)) } });
  });
  void Promise.all(imports).then(() => run(tool));
}

function run(tool) {
  const filename = path.join(dist, `${tool}.cjs`);
  let table = tableOf(tool);
  const load = (name) => {
    let found = loaded.get(name);
    if (found === undefined) {
      if (!name.startsWith('./')) return require(name);
      found = { exports: {} };
      loaded.set(name, found);
      if (table[name] === undefined) table = { ...table, ...tableOf(`${tool}-more`) };
      table[name](found.exports, load, found, filename, dist);
    }
    return found.exports;
  };
  load.resolve = require.resolve;
  load(`./${tool}.js`);
}

function tableOf(name) {
  const filename = path.join(dist, `${name}.cjs`);
  if (existsSync(filename)) return requireTable(filename, () => loaded.keys());
  process.stderr.write(`Error: ${require('./not-built.js')(filename)}\n`);
  return process.exit(1);
}

// One file less to find and read: the launcher is in the tool that starts most often.
if (require.main === module) launch('etcdctl');
module.exports = launch;
