// Bundles etcdctl and etcdutl. Reading and compiling code is most of the cost of a short command, so each tool gets one
// script with the modules of a short command, one with all other modules, and V8's code cache for both.
// bin/etcdctl.js runs them.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Http2Server } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { basename } from 'node:path';
import process from 'node:process';
import { promisify } from 'node:util';
import { type Plugin, transform } from 'esbuild';
import { root } from '../project.ts';
import { resolveChildProcess } from './aliases.ts';
import { AS_SCRIPT, bundle, external, FOR_NODE } from './bundle.ts';

type Tool = 'etcdctl' | 'etcdutl';

/** What the launcher saves of a run: see bin/etcdctl.js. */
type Keep = 'modules' | 'caches' | 'more';

interface Chunk {
  readonly name: string;
  readonly code: string;
}

/** Below a server's default maximum of 128. */
const TXN_OPS = 100;

const lazyChildProcess: Plugin = {
  name: 'lazy-child-process',
  setup: (bundler) => bundler.onResolve({ filter: /^node:child_process$/ }, resolveChildProcess),
};

export async function buildCommandLines(dist: string): Promise<void> {
  const server = await startEmptyServer();
  const { port } = server.address() as AddressInfo;
  await buildTool(dist, 'etcdctl', ['get', 'foo', '--endpoints', `127.0.0.1:${port}`]);
  await buildTool(dist, 'etcdutl', ['version']);
  server.close();
}

/** Adds the functions of longer commands to the caches. */
export async function cacheLongCommands(dist: string, endpoint: string, folder: string): Promise<void> {
  const etcdctl = (args: string[], input?: string): Promise<void> =>
    run(dist, 'etcdctl', ['--endpoints', endpoint, ...args], 'more', input);
  const puts = Array.from({ length: TXN_OPS }, (_, line) => `put key-${line} value-${line}\n`).join('');
  await etcdctl(['txn'], `\n${puts}\n\n`);
  // The watch ends when the program that it runs for an event fails.
  await assert.rejects(etcdctl(['watch', '--prefix', 'key-', '--rev=1', '--', 'false']), { code: 1 });
  const snapshot = `${folder}/snapshot.db`;
  await etcdctl(['snapshot', 'save', snapshot]);
  await run(dist, 'etcdutl', ['snapshot', 'status', snapshot], 'more');
}

/** @param args a short command, whose modules go into the first script */
async function buildTool(dist: string, tool: Tool, args: string[]): Promise<void> {
  const chunks = await bundleChunks(dist, tool);
  const writeScripts = (first: readonly string[]): void => {
    writeFileSync(`${dist}/${tool}.cjs`, scriptOf(chunks.filter(({ name }) => first.includes(name))));
    writeFileSync(`${dist}/${tool}-more.cjs`, scriptOf(chunks.filter(({ name }) => !first.includes(name))));
  };
  writeScripts([]);
  await run(dist, tool, args, 'modules');
  const list = `${dist}/${tool}.modules`;
  writeScripts(JSON.parse(readFileSync(list, 'utf8')));
  rmSync(list);
  await run(dist, tool, args, 'caches');
}

/** Splits the tool at its lazy imports. esbuild only splits ES modules, so each chunk is converted afterwards. */
async function bundleChunks(dist: string, tool: Tool): Promise<Chunk[]> {
  const files = await bundle({
    outdir: dist,
    // The server is much larger than the client, and only `sandbox` needs it. The path is relative to bin/.
    plugins: [lazyChildProcess, external(/embed\/sandbox\/index\.ts$/, '../dist/sandbox.cjs')],
    entryPoints: { [tool]: `src/cli/${tool}.ts` },
    format: 'esm',
    splitting: true,
    write: false,
  });
  return Promise.all(
    files.map(async ({ path, text }) => {
      const { code } = await transform(text, { ...FOR_NODE, ...AS_SCRIPT });
      return { name: `./${basename(path)}`, code };
    }),
  );
}

/** A script that evaluates to a table of CommonJS module functions. */
function scriptOf(chunks: readonly Chunk[]): string {
  const entries = chunks.map(
    ({ name, code }) => `"${name}":function(exports,require,module,__filename,__dirname){${code}}`,
  );
  return `({${entries.join()}})`;
}

async function run(dist: string, tool: Tool, args: string[], keep: Keep, input = ''): Promise<void> {
  // The user's ETCDCTL_* variables and contexts must not affect these commands.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('ETCDCTL_'));
  const env = {
    ...Object.fromEntries(inherited),
    XDG_CONFIG_HOME: dist,
    ETCDCTL_BUILD_KEEP: keep,
    ETCDCTL_BUILD_DIST: dist,
  };
  const running = promisify(execFile)(process.execPath, [`bin/${tool}.js`, ...args], { cwd: root, env });
  running.child.stdin?.end(input);
  await running;
}

/** Starts a gRPC server that answers every call with an empty message. */
async function startEmptyServer(): Promise<Http2Server> {
  const server = createServer((request, response) => {
    request.resume();
    request.on('end', () => {
      response.writeHead(200, { 'content-type': 'application/grpc' });
      response.addTrailers({ 'grpc-status': '0' });
      response.end(Buffer.alloc(5));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}
