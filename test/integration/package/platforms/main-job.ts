/**
 * A smoke test of the basic commands on the current platform: `npm run test:platform -- [DIRECTORY [EMULATOR]]`. It
 * tests the build for Node.js, or the standalone executables in DIRECTORY. It uses node:test, so that it can run under
 * Wine as one bundled file. Each test continues with the state that the previous test has left.
 */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, it } from 'node:test';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { commandOf, directory, isWindows, kill, run, startServer, succeed } from './tools.ts';

const PKI = join('kept', 'pki', 'etcd');
const CA = join(PKI, 'ca.crt');
const KEY = 'clé 鍵';
/** An emulator on a busy machine needs seconds for a handshake. */
const TIMEOUTS = ['--dial-timeout=60s', '--command-timeout=60s'];

const at = (...names: string[]): string => join(directory, ...names);
const DATA_DIR = `--data-dir=${at('data')}`;

const etcdctl = (...args: string[]): string => succeed('etcdctl', [...TIMEOUTS, ...args]);
const etcdutl = (...args: string[]): string => succeed('etcdutl', args);

let server: ChildProcess | undefined;
let endpoint = '';

async function serve(): Promise<void> {
  const [client, peer] = await lastingPorts(2);
  endpoint ||= `https://127.0.0.1:${client}`;
  server = await startServer([
    DATA_DIR,
    `--listen-client-urls=${endpoint}`,
    `--advertise-client-urls=${endpoint}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
    '--client-cert-auth',
    `--trusted-ca-file=${CA}`,
    `--cert-file=${join(PKI, 'server.crt')}`,
    `--key-file=${join(PKI, 'server.key')}`,
  ]);
}

after(async () => {
  await kill(server);
  rmSync(directory, { recursive: true, maxRetries: 10 });
});

void it('sandbox runs npm test beside a cluster with TLS, and passes on its exit code', () => {
  const [file, ...words] = [...commandOf('etcdctl'), ...TIMEOUTS, 'put', 'key', 'value'];
  const test = `require('node:child_process').execFileSync(...${JSON.stringify([file, words])}); process.exitCode = 7;`;
  writeFileSync(at('test.cjs'), test);
  writeFileSync(at('package.json'), JSON.stringify({ scripts: { test: 'node test.cjs' } }));
  const { status, output } = run('etcdctl', ['sandbox', '--tls', `--data-dir=${at('kept')}`, '--', 'npm', 'test']);
  assert.equal(status, 7, output);
});

const onlyWindows = {
  skip: !isWindows && 'other systems need no batch files: test/integration/server/embed/sandbox.gate.test.ts',
};

void it('the command of a sandbox finds etcdctl and etcdutl by name', onlyWindows, () => {
  const test = 'etcdctl put key value && etcdctl snapshot save found.db && etcdutl snapshot status found.db';
  const { status, output } = run('etcdctl', ['sandbox', '--', 'cmd', '/c', test]);
  assert.equal(status, 0, output);
});

void it('a context with mutual TLS writes and reads a key', async () => {
  await serve();
  const [cert, key] = ['crt', 'key'].map((extension) => join('~', PKI, `healthcheck-client.${extension}`));
  succeed('etcdctl', [
    'context',
    'add',
    'own',
    `--endpoints=${endpoint}`,
    `--cacert=${CA}`,
    `--cert=${cert}`,
    `--key=${key}`,
  ]);
  succeed('etcdctl', ['context', 'use', 'own']);
  assert.ok(existsSync(at('.config', 'etcdctl', 'contexts', 'own.json')));
  succeed('etcdctl', [...TIMEOUTS, 'put', KEY], 'first');
  assert.equal(etcdctl('get', KEY), `${KEY}\nfirst\n`);
});

void it('a client without a certificate is refused', () => {
  const { status, output } = run('etcdctl', [`--endpoints=${endpoint}`, `--cacert=${CA}`, 'get', KEY]);
  assert.equal(status, 1, output);
});

void it('a context with a password can be read again', () => {
  succeed('etcdctl', ['context', 'add', 'secret', '--endpoints=127.0.0.1:1', '--user=root:secret']);
  assert.match(succeed('etcdctl', ['context', 'show', 'secret']), /root/);
});

void it('lock passes its arguments to a script unchanged', () => {
  const args = ['a b', 'c&d'];
  const script = isWindows ? '.\\job.cmd' : './job';
  writeFileSync(at('job.cjs'), 'console.log(JSON.stringify(process.argv.slice(2)))');
  writeFileSync(at(script), isWindows ? '@node job.cjs %*\r\n' : '#!/bin/sh\nnode job.cjs "$@"\n', { mode: 0o755 });
  assert.equal(etcdctl('lock', 'name', '--', script, ...args), `${JSON.stringify(args)}\n`);
});

void it('backups replace a file, and are rotated', () => {
  writeFileSync(at('backup.db'), 'an older backup');
  etcdctl('snapshot', 'save', 'backup.db');
  assert.match(
    succeed('etcdutl', ['snapshot', 'status', '-', '-w', 'json'], readFileSync(at('backup.db'))),
    /"totalKey":1,/,
  );
  mkdirSync(at('backups'));
  for (const value of ['second', 'third']) {
    etcdctl('put', KEY, value);
    etcdctl('snapshot', 'save', `--dir=${at('backups')}`, '--keep-last=1');
  }
  assert.equal(readdirSync(at('backups')).length, 1);
});

void it('a backup is restored into a relative and an absolute directory', () => {
  mkdirSync(at('empty'));
  for (const target of ['restored', 'empty', join('new', 'nested'), at('absolute')]) {
    etcdutl('snapshot', 'restore', 'backup.db', `--data-dir=${target}`);
    assert.match(etcdutl('snapshot', 'get', target, KEY), /first/);
  }
});

void it('a running member defragments its database, and nobody else changes it', () => {
  etcdctl('defrag');
  const defrag = run('etcdutl', ['defrag', DATA_DIR, '--timeout=100ms']);
  assert.match(defrag.output, /another process has it open/);
  const restore = run('etcdutl', ['snapshot', 'restore', 'backup.db', DATA_DIR, '--as=default', '--replace']);
  assert.match(restore.output, /etcd runs on data-dir/);
});

void it('a killed member keeps its keys through an offline defrag', async () => {
  await kill(server);
  assert.doesNotMatch(etcdutl('defrag', DATA_DIR), /cannot lock/);
  await serve();
  assert.equal(etcdctl('get', KEY, '--print-value-only'), 'third\n');
});

void it('a backup replaces the data of a stopped member', async () => {
  await kill(server);
  etcdutl('snapshot', 'restore', 'backup.db', DATA_DIR, '--as=default', '--replace');
  await serve();
  assert.equal(etcdctl('get', KEY, '--print-value-only'), 'first\n');
});
