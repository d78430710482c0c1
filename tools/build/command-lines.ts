// Bundles etcdctl and etcdutl. Reading and compiling code is most of the cost of a short command, so each tool gets three
// scripts: the modules of its shortest command, the modules of the other everyday commands, and all other modules.
// bin/etcdctl.js runs them.
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Metafile, type OutputFile, transform } from 'esbuild';
import { AS_SCRIPT, bundle, external, FOR_NODE, POSITIONS_MAP, READABLE, replace } from './bundle.ts';

/** The files that `etcdctl get` and `etcdutl version` import lazily. test/integration/package/start-up.gate.test.ts checks them. */
const SHORT_COMMANDS = {
  etcdctl: [
    'src/cli/commands/get/get.ts',
    'src/cli/connection/resolve-settings.ts',
    'src/cli/printers/index.ts',
    'src/cli/printers/simple/kv.ts',
    'src/client/index.ts',
    'src/protocol/wire/services/kv.ts',
  ],
  etcdutl: [
    'src/cli/commands/version.ts',
    'src/cli/printers/index.ts',
    'src/cli/printers/simple/index.ts',
    'src/cli/program/without-cluster.ts',
  ],
};

/** The further files that TLS and the other everyday commands import lazily. The same test checks them. */
const EVERYDAY_COMMANDS = [
  'src/cli/commands/del/del.ts',
  'src/cli/commands/endpoint/health.ts',
  'src/cli/commands/endpoint/status.ts',
  'src/cli/commands/member/list.ts',
  'src/cli/commands/put/put.ts',
  'src/cli/commands/version.ts',
  'src/cli/printers/json/index.ts',
  'src/cli/printers/simple/index.ts',
  'src/cli/printers/table/index.ts',
  'src/cli/program/mistakes.ts',
  'src/cli/program/target/unchecked-endpoints.ts',
  'src/cli/program/without-cluster.ts',
  'src/client/pages/packed-call.ts',
  'src/client/tls/tls.ts',
  'src/protocol/wire/services/auth.ts',
  'src/protocol/wire/services/cluster.ts',
  'src/protocol/wire/services/maintenance.ts',
];

const protobuf = replace(/^@bufbuild\/protobuf\/wire$/, 'require-protobuf.cts');

export async function buildCommandLines(dist: string): Promise<void> {
  for (const [tool, lazyImports] of Object.entries(SHORT_COMMANDS)) {
    const entryPoint = `src/cli/${tool}.ts`;
    const { metafile, outputFiles } = await bundle({
      outdir: dist,
      // The server is much larger than the client, and only `sandbox` needs it. The path is relative to bin/.
      plugins: [external(/embed\/sandbox\/index\.ts$/, '../dist/sandbox.cjs'), protobuf],
      entryPoints: { [tool]: entryPoint },
      format: 'esm',
      splitting: true,
      write: false,
    });
    const first = chunksOf([entryPoint, ...lazyImports], metafile);
    const common = chunksOf(EVERYDAY_COMMANDS, metafile);
    const suffixOf = (name: string): string => (first.has(name) ? '' : common.has(name) ? '-common' : '-more');
    for (const suffix of ['', '-common', '-more']) {
      const chunks = outputFiles.filter(({ path }) => suffixOf(basename(path)) === suffix);
      writeFileSync(join(dist, `${tool}${suffix}.cjs`), await scriptOf(chunks));
    }
  }
}

/**
 * Bundles both tools once more for --debug, with their names and a source map. Names in the usual scripts would slow
 * every start.
 */
export async function buildForDebugging(dist: string): Promise<void> {
  await bundle({
    ...READABLE,
    ...AS_SCRIPT,
    entryPoints: ['tools/build/debug-entry.ts'],
    outfile: join(dist, 'debug.cjs'),
    plugins: [protobuf],
    ...POSITIONS_MAP,
    // A table with one module, so that the launcher can supply its `require`.
    banner: { js: 'module.exports={"./debug.js":function(exports,require,module,__filename,__dirname){' },
    footer: { js: '}}' },
  });
}

/** Returns the names of the chunks that are loaded when these source files are imported. */
function chunksOf(sources: readonly string[], { outputs }: Metafile): Set<string> {
  // The loop also visits the paths that are added while it runs.
  const paths = new Set(Object.keys(outputs).filter((path) => sources.includes(outputs[path]?.entryPoint ?? '')));
  for (const path of paths) {
    for (const imported of outputs[path]?.imports ?? []) {
      if (imported.kind === 'import-statement' && imported.external !== true) paths.add(imported.path);
    }
  }
  return new Set([...paths].map((path) => basename(path)));
}

/** A script that exports a table of CommonJS module functions. esbuild only splits ES modules, so each is converted. */
async function scriptOf(chunks: readonly OutputFile[]): Promise<string> {
  const entries = chunks.map(async ({ path, text }) => {
    const { code } = await transform(text, { ...FOR_NODE, ...AS_SCRIPT });
    return `"./${basename(path)}":function(exports,require,module,__filename,__dirname){${code}}`;
  });
  return toAscii(`module.exports={${(await Promise.all(entries)).join()}}`);
}

/**
 * esbuild leaves other characters in regular expressions and tagged templates. A single one makes V8 decode the whole
 * script into a string of two bytes per character.
 */
function toAscii(code: string): string {
  const raw = /String\.raw`[^`]*[\u0080-\uffff]/.exec(code);
  if (raw) throw new Error(`an escape would change the text of ${raw[0]}: write only ASCII in String.raw`);
  // The first alternative skips the existing escapes. A needless backslash before another character is dropped.
  return code.replace(/\\[ -~]|\\?([\u0080-\uffff])/g, (text, unit: string | undefined) =>
    unit === undefined ? text : `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
