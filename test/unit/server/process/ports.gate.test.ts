/** Which of the server's ports give a key to a caller without a certificate. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { beforeAll, expect, it } from 'vitest';
import { Deadline } from '../../../../src/base/index.ts';
import { defaultSettings } from '../../../../src/cli/connection/settings.ts';
import { openClient } from '../../../../src/client/index.ts';
import { FLAGS } from '../../../../src/server/process/flags/table.ts';
import { startServer } from '../../../../src/server/process/server.ts';
import { utf8 } from '../../../support/bytes.ts';
import { atEnd } from '../../../support/cleanups.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { at, pairOf, writeCertificates } from './security-probes.ts';
import { configureWith } from './setting-sources.ts';

beforeAll(writeCertificates);

const LISTENERS = FLAGS.map(({ name }) => name).filter((name) => /^listen-.*-urls$/.test(name));
const isForClients = (flag: string): boolean => flag.startsWith('listen-client-');

const SECRET = 'secret-value';
const REFUSAL_MS = 2000;

async function connect(url: string, hasCertificate: boolean, dialTimeoutMs: number) {
  const pair = hasCertificate ? { certFile: at('good.crt'), keyFile: at('good.key') } : { certFile: '', keyFile: '' };
  const tls = url.startsWith('https')
    ? { tls: { caFile: at('ca.crt'), serverName: '', skipVerify: false, ...pair } }
    : {};
  const client = await openClient({ ...defaultSettings.client, endpoints: [url], dialTimeoutMs, ...tls });
  atEnd(() => client.close());
  return client;
}

async function readsByGrpc(url: string, hasCertificate = false, ms = REFUSAL_MS): Promise<boolean> {
  try {
    const client = await connect(url, hasCertificate, ms);
    return (await client.kv.range({ key: utf8('a') }, { deadline: Deadline.after(ms) })).kvs.length > 0;
  } catch {
    return false;
  }
}

async function readsByGateway(url: string, hasCertificate = false): Promise<boolean> {
  const options = { method: 'POST', agent: false, ca: pairOf('ca').cert, ...(hasCertificate && pairOf('good')) };
  const answer = await new Promise<IncomingMessage | undefined>((resolve) => {
    (url.startsWith('https') ? https : http)
      .request(`${url}/v3/kv/range`, options, resolve)
      .on('error', () => resolve(undefined))
      .end(JSON.stringify({ key: btoa('a') }));
  });
  return answer !== undefined && (await text(answer)).includes(btoa(SECRET));
}

it.each([
  ['http', LISTENERS],
  ['https', LISTENERS.filter((flag) => flag !== 'listen-client-http-urls')],
])('with --client-cert-auth, no port serves keys without a certificate: %s for %j', async (scheme, flags) => {
  const ports = await lastingPorts(flags.length);
  const urls = Object.fromEntries(
    flags.map((flag, i) => [flag, `${isForClients(flag) ? 'https' : scheme}://127.0.0.1:${ports[i]}`]),
  );
  const [clientUrl = '', peerUrl] = [urls['listen-client-urls'], urls['listen-peer-urls']];
  const given = {
    ...urls,
    'data-dir': temporaryFolder('member-'),
    'advertise-client-urls': clientUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': `default=${peerUrl}`,
    'client-cert-auth': true,
    'trusted-ca-file': at('ca.crt'),
    'cert-file': at('good.crt'),
    'key-file': at('good.key'),
    'peer-cert-file': at('good.crt'),
    'peer-key-file': at('good.key'),
  };
  const { settings } = configureWith(Object.entries(given).map(([flag, value]) => `--${flag}=${value}`));
  const server = await startServer(settings, () => undefined);
  atEnd(() => server.stop());
  await (await connect(clientUrl, true, 60_000)).kv.put({ key: utf8('a'), value: utf8(SECRET) });

  // Both probes can read the key where they are allowed to.
  expect(await readsByGrpc(clientUrl, true, 60_000)).toBe(true);
  expect(await readsByGateway(urls['listen-client-http-urls'] ?? clientUrl, true)).toBe(true);

  const leaks = Object.entries(urls).map(async ([flag, url]) => {
    const [grpc, gateway] = await Promise.all([readsByGrpc(url), readsByGateway(url)]);
    return grpc || gateway ? [{ flag, grpc, gateway }] : [];
  });
  expect((await Promise.all(leaks)).flat()).toEqual([]);
});
