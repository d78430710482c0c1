#!/usr/bin/env node
// The server: runs dist/etcd.cjs with the code cache that lies beside it. A cache made by another Node is refused by
// V8, and the script is compiled as usual.
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');
const { Script } = require('node:vm');

// The build runs what it has made before it puts it in place.
const { ETCDCTL_BUILD_KEEP: keep, ETCDCTL_BUILD_DIST: made } = process.env;
const dist = made ?? path.join(__dirname, '..', 'dist');
const filename = path.join(dist, 'etcd.cjs');
const cache = path.join(dist, 'etcd.cache');

if (existsSync(filename)) {
  const source = `(function(exports,require,module,__filename,__dirname){${readFileSync(filename, 'utf8')}\n})`;
  const script = new Script(source, { filename, ...(existsSync(cache) && { cachedData: readFileSync(cache) }) });
  if (keep !== undefined) keepCache(script);
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(filename), module, filename, dist);
} else {
  process.stderr.write(`Error: ${require('./not-built.js')(filename)}\n`);
  process.exit(1);
}

/** For the build alone. The cache contains every function that was called until SIGTERM. */
function keepCache(script) {
  // V8 refuses a cache that was made with other flags, and the server changes some.
  require('node:v8').setFlagsFromString = () => {};
  process.once('SIGTERM', () => writeFileSync(cache, script.createCachedData()));
}
