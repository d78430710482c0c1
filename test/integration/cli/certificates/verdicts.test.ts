/** Go's etcdctl and both builds connect to a server with each set-up. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { findReleases } from '../../../support/servers/binaries.ts';
import { keyPemOf, pemOf } from '../../../support/certificate-builder.ts';
import { startOneKeyServer } from '../../../support/servers/one-key-server.ts';
import { run } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { builtFile, onNode } from '../../package/standalone/file.ts';
import { ACCEPTED_FILES, REFUSED_FILES } from './files.ts';
import { root, type SetUp } from './parts.ts';
import { ACCEPTED, refusedFrom, WRONG_HOSTS } from './set-ups.ts';

const release = findReleases().at(-1);
if (release === undefined) console.log("*** SKIPPED: Go's verdicts on certificates: there is no real etcdctl ***");

const ANSWER = 'foo\nbar\n';
const directory = temporaryFolder('certificates-');
beforeAll(() => void builtFile());

let files = 0;
function save(text: string): string {
  const path = join(directory, `${files++}.pem`);
  writeFileSync(path, text);
  return path;
}

async function serve({ sent, trusted, client, host = '127.0.0.1', tls12 = false, rewrite = String }: SetUp) {
  const { server, port } = await startOneKeyServer({
    cert: pemOf(sent),
    key: keyPemOf(sent[0]!),
    ciphers: 'DEFAULT@SECLEVEL=0',
    maxVersion: tls12 ? 'TLSv1.2' : 'TLSv1.3',
    ...(client && { ca: pemOf([root]), requestCert: true, rejectUnauthorized: false }),
  });
  // The handshake only has to prove that the client has the key. Whether OpenSSL trusts the client's certificate is not
  // under test.
  if (client)
    server.prependListener('secureConnection', (socket) => socket.getPeerCertificate().raw ?? socket.destroy());
  const args = [
    `--endpoints=https://${host}:${port}`,
    `--cacert=${save(rewrite(pemOf(trusted)))}`,
    '--command-timeout=40s',
    '--dial-timeout=40s',
    'get',
    'foo',
  ];
  if (client) args.push(`--cert=${save(rewrite(pemOf(client)))}`, `--key=${save(rewrite(keyPemOf(client[0]!)))}`);
  return { server, args };
}

async function goAccepts(etcdctl: string, setUp: SetUp): Promise<boolean> {
  const { server, args } = await serve(setUp);
  return new Promise<boolean>((resolve, reject) => {
    const child = execFile(etcdctl, args, { env: {} }, (error, stdout, stderr) =>
      stdout === ANSWER || /^Error: (?:x509|tls): /m.test(stderr) ? resolve(stdout === ANSWER) : reject(error),
    );
    // Go would retry until its timeout, so the server reports the aborted handshake.
    server.on('tlsClientError', () => {
      resolve(false);
      child.kill();
    });
  }).finally(() => server.close());
}

async function ourVerdicts(setUp: SetUp): Promise<{ node: string; standalone: string; requests: number }> {
  const { server, args } = await serve(setUp);
  let requests = 0;
  server.on('stream', () => requests++);
  const output = async (...program: [string, ...string[]]): Promise<string> => {
    const { exitCode, stdout, stderr } = await run({ argv: [...program, ...args], env: {}, timeoutMs: 50_000 });
    return (exitCode === 0 ? stdout : stderr).toString();
  };
  const [node, standalone] = await Promise.all([output(process.execPath, onNode('etcdctl')), output(builtFile())]);
  server.close();
  return { node, standalone, requests };
}

it.concurrent.for([...ACCEPTED, ...ACCEPTED_FILES])(
  'etcdctl accepts the certificate set-up: %s',
  async ([, setUp, limits = {}]) => {
    if (release) expect(await goAccepts(release.etcdctl, setUp)).toBe(true);
    expect(await ourVerdicts(setUp)).toMatchObject({
      node: expect.stringContaining(ANSWER),
      standalone: expect.stringContaining(limits.standalone ?? ANSWER),
    });
  },
);

it.concurrent.for([...refusedFrom('server'), ...WRONG_HOSTS, ...REFUSED_FILES])(
  'etcdctl refuses the certificate set-up: %s',
  async ([, setUp, message, since37]) => {
    if (release && (!since37 || release.series === '3.7')) expect(await goAccepts(release.etcdctl, setUp)).toBe(false);
    const refusal = expect.stringContaining(message);
    expect(await ourVerdicts(setUp)).toEqual({ node: refusal, standalone: refusal, requests: 0 });
  },
);
