// A plugin of Bun's bundler for executables with bytecode, which load each module of Node.js as a whole.
import { readFileSync } from 'node:fs';

/**
 * Imports that few commands need, by file. Loading them takes milliseconds, so they are loaded on first use. (Bun does
 * not let plugins resolve its own modules.)
 */
const lateImports = {
  'src/cli/arguments.ts': ["import { readFileSync } from 'node:fs';"],
  'src/cli/process-io.ts': ["import { fstatSync, writeSync } from 'node:fs';", "import { isatty } from 'node:tty';"],
  'src/base/files.ts': ["import { dirname, resolve } from 'node:path';"],
  'src/base/member-ids.ts': ["import { createHash } from 'node:crypto';"],
  'src/base/node-files.ts': [
    "import fs from 'node:fs';",
    "import { dirname, resolve } from 'node:path';",
    "import { getSystemErrorMap } from 'node:util';",
  ],
  'src/base/text-files.ts': ["import { randomUUID } from 'node:crypto';"],
  'src/client/endpoints.ts': ["import { isIPv6 } from 'node:net';"],
  'src/grpc/dialer.ts': [
    "import net, { type NetConnectOpts, type Socket } from 'node:net';",
    "import tls, { type SecureContext } from 'node:tls';",
  ],
  'src/grpc/system-authorities.ts': ["import { readdirSync, readFileSync, readlinkSync } from 'node:fs';"],
  'src/grpc/tunnel.ts': ["import net, { type Socket } from 'node:net';"],
  'src/grpc/tls.ts': [
    "import tls, { type ConnectionOptions, type PeerCertificate, type SecureContext } from 'node:tls';",
  ],
  'src/grpc/server/compression.ts': ["import { gunzipSync } from 'node:zlib';"],
  'src/process/late-optimizer.ts': ["import { setFlagsFromString } from 'node:v8';"],
  'src/process/log/rotating-file.ts': [
    "import { pipeline } from 'node:stream/promises';",
    "import { createGzip } from 'node:zlib';",
  ],
  'src/snapshot/read/key-table.ts': ["import { randomBytes } from 'node:crypto';"],
  'src/snapshot/source/digest.ts': ["import { createHash } from 'node:crypto';"],
  'src/snapshot/source/spool.ts': ["import { randomBytes } from 'node:crypto';"],
  'src/bbolt/defragment.ts': ["import { randomBytes } from 'node:crypto';"],
  'node_modules/commander/lib/command.js': [
    "const childProcess = require('node:child_process');",
    "const path = require('node:path');",
    "const fs = require('node:fs');",
    "const { Help, stripColor } = require('./help.js');",
    "const { suggestSimilar } = require('./suggestSimilar');",
  ],
  // Only streams use it.
  'node_modules/etcd3/lib/rpc.js': ['const util_1 = require("./util");'],
};

/** Replaces an import line with one that loads the module on first use. */
function late(line) {
  const module = /['"]([\w:./]+)['"]/.exec(line)[1];
  // process.getBuiltinModule would take longer than all of these modules at its first call.
  const load = `require('${module}')`;
  const names = /^(?:import|const) \{ ([\w, ]+) \}/.exec(line)?.[1].split(', ');
  if (names !== undefined) {
    const wrapped = names.map(
      (name) =>
        `function ${name}(...args) { return new.target ? new (${load}.${name})(...args) : ${load}.${name}(...args); }`,
    );
    return wrapped.join(' ');
  }
  const [, whole, types] = /^(?:const|import) (\w+)(?:, \{ (.*) \})?/.exec(line);
  const typesOnly = types === undefined ? '' : `import type { ${types.replaceAll('type ', '')} } from '${module}';`;
  const loaded = `loaded_${whole}`;
  return `${typesOnly}let ${loaded}; const ${whole} = new Proxy({}, { get: (_, name) => (${loaded} ??= ${load})[name] });`;
}

/** `process` is a global variable, too, and then needs no module. */
const processImports = {
  'src/standalone/main.ts': "import process from 'node:process';",
  'src/cli/etcdctl.ts': "import process from 'node:process';",
  'src/cli/arguments.ts': "import process from 'node:process';",
  'src/cli/process-io.ts': "import process from 'node:process';",
  'node_modules/commander/lib/command.js': "const process = require('node:process');",
};

export const lateModules = {
  name: 'late-modules',
  setup({ onLoad }) {
    for (const file of new Set([...Object.keys(lateImports), ...Object.keys(processImports)])) {
      const changes = (lateImports[file] ?? []).map((line) => [line, late(line)]);
      if (file in processImports) changes.push([processImports[file], '']);
      onLoad({ filter: new RegExp(`/${file.replaceAll('.', '\\.')}$`) }, ({ path, loader }) => {
        let source = readFileSync(path, 'utf8');
        for (const [line, other] of changes) {
          if (!source.includes(line)) throw new Error(`${file} has no line ${line} any more`);
          source = source.replace(line, () => other);
        }
        return { contents: source, loader };
      });
    }
  },
};
