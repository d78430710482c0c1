/**
 * Checks that real etcd and both builds of our server accept the same client certificates, and for some set-ups the
 * same peer certificates.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { findReleases } from '../../../support/servers/binaries.ts';
import { keyPemOf, pemOf } from '../../../support/certificate-builder.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile, onNode } from '../../package/standalone/file.ts';
import { direct, of, type SetUp, setUp } from './parts.ts';
import { ACCEPTED, refusedFrom } from './set-ups.ts';

const release = findReleases().at(-1);
if (release === undefined)
  console.log("*** SKIPPED: etcd's verdicts on client certificates: there is no real etcd ***");

const REFUSED = refusedFrom('client');
const own = direct();
const withIntermediate = of(({ ofMiddle, middle, top }) => setUp([ofMiddle, middle], [top]));
const directory = temporaryFolder('servers-');
const children: ChildProcess[] = [];
const ports: Record<string, readonly number[]> = {};

/** Returns whether the server answers a request, and the TLS session for resuming. */
function ask(
  port: number,
  { sent, tls12 }: SetUp,
  session?: Buffer,
): Promise<{ isAdmitted: boolean; session?: Buffer }> {
  return new Promise((resolve) => {
    const result: { isAdmitted: boolean; session?: Buffer } = { isAdmitted: false };
    const socket = connect({
      host: '127.0.0.1',
      port,
      ...(sent[0] && { cert: pemOf(sent), key: keyPemOf(sent[0]) }),
      ca: [],
      session,
      ciphers: 'DEFAULT@SECLEVEL=0',
      maxVersion: tls12 ? 'TLSv1.2' : 'TLSv1.3',
      rejectUnauthorized: false,
    });
    socket.write('GET /version HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n');
    socket.on('session', (ticket) => (result.session = ticket));
    socket.on('data', () => {
      result.isAdmitted = true;
      socket.destroy();
    });
    socket.on('error', () => {}).on('close', () => resolve(result));
  });
}

async function start(name: string, program: string, ...args: string[]): Promise<void> {
  const listening = await lastingPorts(2);
  const [client, peer] = listening.map((port) => `https://127.0.0.1:${port}`);
  const flags = [
    `--name=${name}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=${name}=${peer}`,
    ...['--', '--peer-'].flatMap((side) => [
      `${side}cert-file=cert`,
      `${side}key-file=key`,
      `${side}trusted-ca-file=ca`,
    ]),
  ];
  children.push(spawn(program, [...args, ...flags], { cwd: directory, env: {}, stdio: 'ignore' }));
  for (const port of listening)
    await vi.waitFor(async () => expect(await ask(port, own)).toMatchObject({ isAdmitted: true }), 100_000);
  ports[name] = listening;
}

beforeAll(async () => {
  const all = [own, withIntermediate, ...[...ACCEPTED, ...REFUSED].map(([, each]) => each)];
  // The PEM labels are changed to a form that only Go's parsing rules accept.
  writeFileSync(join(directory, 'ca'), pemOf(all.flatMap(({ trusted }) => trusted)).replaceAll('CERTIFICATE', 'CA'));
  writeFileSync(join(directory, 'cert'), pemOf(own.sent));
  writeFileSync(join(directory, 'key'), keyPemOf(own.sent[0]!).replaceAll('PRIVATE', 'ECDSA PRIVATE'));
  await Promise.all([
    start('node', process.execPath, onNode('etcd')),
    start('standalone', builtFile('etcd')),
    release && start('etcd', release.etcd),
  ]);
}, 240_000);

afterAll(() => Promise.all(children.filter((child) => child.kill('SIGKILL')).map((child) => once(child, 'exit'))));

/** Returns whether each server accepts the certificate on its client port (0) or its peer port (1). */
async function verdicts(client: SetUp, port = 0): Promise<Record<string, boolean>> {
  const entries = Object.entries(ports).map(async ([name, list]) => {
    return [name, (await ask(list[port]!, client)).isAdmitted] as const;
  });
  return Object.fromEntries(await Promise.all(entries));
}

const [YES, NO] = [true, false];

it.for(ACCEPTED)('the server accepts a client certificate: %s', async ([, client, limits]) => {
  expect(await verdicts(client)).toEqual({
    node: YES,
    standalone: limits?.standalone ? NO : YES,
    ...(release && { etcd: YES }),
  });
});

it.for(REFUSED)('the server refuses a client certificate: %s', async ([, client, , since37]) => {
  const isJudge = release !== undefined && (!since37 || release.series === '3.7');
  expect(await verdicts(client)).toMatchObject({ node: NO, standalone: NO, ...(isJudge && { etcd: NO }) });
});

it.for([...ACCEPTED, ...REFUSED].filter((_, at) => at % 8 === 0))(
  'the peer port and the client port both accept or both refuse the certificate: %s',
  async ([, peer]) => {
    expect(await verdicts(peer, 1)).toEqual(await verdicts(peer));
  },
);

it('the server refuses a client without a certificate', async () => {
  for (const port of [0, 1])
    expect(await verdicts(setUp([], []), port)).toEqual({ node: NO, standalone: NO, ...(release && { etcd: NO }) });
});

it.for([false, true])(
  'the server accepts a client that resumes its TLS session with a certificate from an intermediate CA (TLS 1.2: %s)',
  async (tls12) => {
    for (const port of Object.values(ports).flat()) {
      const { session } = await ask(port, { ...withIntermediate, tls12 });
      expect(await ask(port, { ...withIntermediate, tls12 }, session)).toMatchObject({ isAdmitted: true });
    }
  },
);
