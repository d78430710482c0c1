#!/usr/bin/env node
// Runs a tool from dist/. Each tool has three scripts with a table of modules each. The second and the third script are
// loaded on demand.
require('./node-release.js');
const { existsSync } = require('node:fs');
const path = require('node:path');
const { requireTable } = require('./code-cache.js');

const dist = path.join(__dirname, '..', 'dist');
const loaded = new Map();

function launch(tool) {
  const filename = path.join(dist, `${tool}.cjs`);
  // This only chooses between two builds of the same code, so a wrong guess costs nothing but time.
  const isDebug = [...process.argv, `--debug=${process.env.ETCDCTL_DEBUG}`].some((word) =>
    /^--?debug($|=[1tT])/.test(word),
  );
  const table = isDebug ? debugTable() : tableOf(tool);
  let common;
  let more;
  const load = (name) => {
    let found = loaded.get(name);
    if (found === undefined) {
      if (!name.startsWith('./')) return require(name);
      found = { exports: {} };
      loaded.set(name, found);
      // The tables stay apart. Merging them is slow, because V8 makes a new object shape for each name.
      const define =
        table[name] ?? (common ??= tableOf(`${tool}-common`))[name] ?? (more ??= tableOf(`${tool}-more`))[name];
      define(found.exports, load, found, filename, dist);
    }
    return found.exports;
  };
  load.resolve = require.resolve;
  if (isDebug) load('./debug.js')[tool]();
  else load(`./${tool}.js`);
}

/** Returns the build whose stack traces have the names, files and lines of the source. */
function debugTable() {
  process.setSourceMapsEnabled(true);
  Error.stackTraceLimit = 30;
  return require(scriptOf('debug'));
}

function tableOf(name) {
  return requireTable(scriptOf(name), () => loaded.keys());
}

function scriptOf(name) {
  const filename = path.join(dist, `${name}.cjs`);
  if (existsSync(filename)) return filename;
  process.stderr.write(`Error: ${require('./not-built.js')(filename)}\n`);
  return process.exit(1);
}

// The shared launcher is in this file because etcdctl runs most often, and this saves it from reading another file.
if (require.main === module) launch('etcdctl');
module.exports = launch;
