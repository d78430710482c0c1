#!/usr/bin/env node
require('./node-release.js');
const { existsSync } = require('node:fs');
const path = require('node:path');

const script = path.join(__dirname, '..', 'dist', 'etcd.cjs');
if (!existsSync(script)) {
  process.stderr.write(`Error: ${require('./not-built.js')(script)}\n`);
  process.exit(1);
}
require('./code-cache.js').enableNodeCache();
require(script);
