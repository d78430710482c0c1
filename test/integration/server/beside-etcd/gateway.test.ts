// @also standalone
/** Compares our JSON gateway with etcd's: the same request must get the same status and JSON from both. */
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { request as httpRequest } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { SERVER_VERSION } from '../../../../src/server/member/versions.ts';
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { base64, type GatewayTls } from '../../../support/servers/gateway.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { CASES, type GatewayCase } from './gateway/requests.ts';
import { skipped } from '../../../support/skipped.ts';
import { serverSubject } from '../../../support/processes/subject.ts';

const TIMEOUT_MS = 180_000;
const ours: EtcdRelease = {
  series: '3.7',
  version: SERVER_VERSION,
  etcd: serverSubject(),
  etcdctl: '',
  etcdutl: undefined,
};

type Headers = Readonly<Record<string, string>>;

interface Answer {
  readonly status: number;
  readonly text: string;
}

/** @param lines the number of lines to wait for in an endless response, or 0 to read until the end */
function post(cluster: EtcdCluster, path: string, body: string, own: Headers = {}, lines = 0): Promise<Answer> {
  const headers = { ...own };
  return new Promise((resolve, reject) => {
    const sent = httpRequest(`http://${cluster.endpoints[0]}/v3/${path}`, { method: 'POST', headers }, (response) => {
      let text = '';
      const finish = (): void => {
        resolve({ status: response.statusCode ?? 0, text });
        sent.destroy();
      };
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        if (lines > 0 && text.split('\n').length > lines) finish();
      });
      response.on('end', finish).on('error', finish);
    });
    sent.on('error', reject);
    sent.end(body);
  });
}

/** Fields whose values depend on the server, the time or the release, and are not compared. */
const OWN = new Set(['raft_term', 'raftTerm', 'raftIndex', 'raftAppliedIndex', 'dbSize', 'dbSizeInUse', 'token']);
const FREE = new Set([
  'version',
  'blob',
  'remaining_bytes',
  'hash',
  'hash_revision',
  'clientURLs',
  'storageVersion',
  'dbSizeQuota',
  'downgradeInfo',
]);
/** Error texts of older releases, which parse JSON with other library versions. */
const OLDER: readonly (readonly [RegExp, string])[] = [
  [/^proto:\s(?:syntax error )?(?:\(line \d+:\d+\): )?/, ''],
  [/^(?:unexpected EOF|invalid character).*/, 'unreadable'],
  [/error parsing "\w+", .* already set/, 'alternatives'],
];

/** @param texts the replacements to apply to error messages */
function plain(value: unknown, texts: typeof OLDER, name = ''): unknown {
  if (Array.isArray(value)) return value.map((each) => plain(each, texts));
  if (typeof value === 'object' && value !== null) {
    const entries = Object.entries(value).filter(([key]) => !FREE.has(key) && !(key === 'error' && 'code' in value));
    return Object.fromEntries(entries.map(([key, each]) => [key, plain(each, texts, key)]));
  }
  if (OWN.has(name)) return '*';
  // The servers grant a lease at slightly different times, so its remaining TTL can differ.
  if (name === 'TTL' && Number(value) > 570 && Number(value) < 600) return 'a little less than 600';
  if (name !== 'message' || typeof value !== 'string') return value;
  // Go's protobuf library randomly writes a normal or a non-breaking space, so that nobody relies on its messages.
  return texts.reduce((text, [pattern, word]) => text.replace(pattern, word), value.replaceAll('\u00a0', ' '));
}

function comparable(
  { status, text }: Answer,
  path: string,
  texts: typeof OLDER = [],
): { status: number; lines: unknown[] } {
  const lines = text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => plain(JSON.parse(line), texts));
  // The servers may split a snapshot into different numbers of chunks, so compare only the first.
  return { status, lines: path === 'maintenance/snapshot' && status === 200 ? lines.slice(0, 1) : lines };
}

describeEtcd('the JSON gateway', (release) => {
  if (release.series === '3.4') {
    skipped('our gateway answers as the gateway of etcd does', 'etcd 3.4 reads JSON with another library');
    return;
  }
  const texts = release.series === '3.7' ? [] : OLDER;
  let theirs: EtcdCluster;
  let own: EtcdCluster;
  beforeAll(async () => {
    [theirs, own] = await Promise.all([startCluster({ release }), startCluster({ release: ours })]);
  }, TIMEOUT_MS);
  afterAll(() => Promise.all([theirs?.stop(), own?.stop()]));

  async function headersOf(cluster: EtcdCluster, { as, headers = {} }: GatewayCase): Promise<Headers> {
    if (as === 'stranger') return { authorization: 'nobody.1' };
    if (as !== 'root' && as !== 'bearer' && as !== 'metadata') return headers;
    const { text } = await post(cluster, 'auth/authenticate', '{"name":"root","password":"p"}');
    const { token }: { token: string } = JSON.parse(text);
    if (as === 'metadata') return { 'grpc-metadata-token': token };
    return { authorization: as === 'bearer' ? `Bearer ${token}` : token };
  }

  /** Requests to which 3.4 and 3.5 respond differently from later releases. */
  const differs = ({ path, body, as, isOf37 = false }: GatewayCase): boolean =>
    release.series !== '3.7' &&
    (isOf37 ||
      (path === 'maintenance/snapshot' && as === 'nobody') ||
      path.endsWith('/downgrade') ||
      as === 'bearer' ||
      body.includes('"sort_order":77'));

  it(
    "our JSON gateway answers every request as etcd's gateway does",
    async () => {
      for (const asked of CASES) {
        const { path, body } = asked;
        const [a, b] = await Promise.all(
          [own, theirs].map(async (cluster) => post(cluster, path, body, await headersOf(cluster, asked))),
        );
        if (a === undefined || b === undefined || differs(asked)) continue;
        expect(comparable(a, path, texts), `${path} ${body}`).toEqual(comparable(b, path, texts));
      }
    },
    TIMEOUT_MS,
  );

  it.each([
    ['watch', { create_request: { key: base64('k') } }, 1],
    ['watch', { create_request: { key: base64('a'), start_revision: '1', watch_id: '7' } }, 2],
    ['election/observe', { name: base64('e') }, 1],
  ])("our JSON gateway streams the same responses as etcd's for %s %o", async (path, body, lines) => {
    if (path === 'election/observe') {
      for (const cluster of [own, theirs]) {
        await post(cluster, 'kv/put', JSON.stringify({ key: base64('e/1'), value: base64('me') }));
      }
    }
    const [a, b] = await Promise.all(
      [own, theirs].map((cluster) => post(cluster, path, JSON.stringify(body), {}, lines)),
    );
    expect(comparable(a!, path)).toEqual(comparable(b!, path));
  });
});

describeEtcd('the JSON gateway over TLS, beside', (release) => {
  let theirs: EtcdCluster;
  let own: EtcdCluster;
  beforeAll(async () => {
    const options = { transport: 'mtls' as const, auth: true };
    [theirs, own] = await Promise.all([
      startCluster({ ...options, release }),
      startCluster({ ...options, release: ours }),
    ]);
  }, TIMEOUT_MS);
  afterAll(() => Promise.all([theirs?.stop(), own?.stop()]));

  it.each(['HTTP/1.1', 'HTTP/2'])(
    "our JSON gateway answers as etcd's does over %s, with and without a token",
    async (version) => {
      const send = version === 'HTTP/2' ? postHttp2 : postHttps;
      for (const withToken of [true, false]) {
        const [a, b] = await Promise.all(
          [own, theirs].map((cluster) =>
            send(
              cluster,
              'kv/range',
              JSON.stringify({ key: base64('x') }),
              withToken ? cluster.gateway.token : undefined,
            ),
          ),
        );
        expect(a?.status).toBe(withToken ? 200 : 400);
        expect(comparable(a!, '')).toEqual(comparable(b!, ''));
      }
    },
  );

  it("the JSON gateway does not accept a certificate's common name as the user", async () => {
    for (const send of [postHttps, postHttp2]) {
      const [a, b] = await Promise.all(
        [own, theirs].map(async (cluster) => send(cluster, 'kv/range', '{}', undefined, await named(cluster))),
      );
      expect(a).toEqual(b);
      expect(a?.status).toBe(400);
    }
  });

  // 3.5 requires the root role for `endpoint status`.
  const STATUS_IN_37 = release.series === '3.7' ? ['endpoint status'] : [];
  it.each(['get x', 'put x y', 'del x', 'member list', 'user list', 'lease list', 'lease grant 9', ...STATUS_IN_37])(
    'a certificate without a common name counts as anonymous: %s',
    async (command) => {
      const [a, b] = await Promise.all([own, theirs].map((cluster) => runNameless(release, cluster, command)));
      expect(a).toBe(b);
    },
  );
});

/** Returns the client certificate of the user root. */
async function named({ credentials }: EtcdCluster): Promise<Material> {
  if (credentials === undefined) throw new Error('a cluster with TLS has credentials');
  const [ca, cert, key] = await Promise.all(
    [credentials.caFile, credentials.client.cert, credentials.client.key].map((path) => readFile(path, 'utf8')),
  );
  return { ca: ca!, cert: cert!, key: key! };
}

/** Runs Go's etcdctl with a certificate that has no common name, and returns its error message. */
async function runNameless({ etcdctl }: EtcdRelease, cluster: EtcdCluster, command: string): Promise<string> {
  const directory = temporaryFolder('nameless-');
  const files = Object.entries(materialOf(cluster)).map(async ([name, text]) => {
    await writeFile(join(directory, name), text);
    return `--${name === 'ca' ? 'cacert' : name}=${join(directory, name)}`;
  });
  const args = [...(await Promise.all(files)), `--endpoints=https://${cluster.endpoints[0]}`, ...command.split(' ')];
  const env = { ...process.env, ETCDCTL_API: '3' };
  return await promisify(execFile)(etcdctl, args, { env }).then(
    () => 'done',
    (error: { stderr?: string }) =>
      /rpc error: .*|Error: .*/.exec(error.stderr ?? '')?.[0] ?? 'failed without a reason',
  );
}

type Material = GatewayTls;

const materialOf = ({ credentials }: EtcdCluster): Material => {
  if (credentials === undefined) throw new Error('a cluster with TLS has credentials');
  return credentials.gatewayTls;
};

// etcd uses the `Accept` header to distinguish its gateway's own certificate from a user's certificate.
function postHttps(
  cluster: EtcdCluster,
  path: string,
  body: string,
  token?: string,
  material = materialOf(cluster),
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const headers = { accept: '*/*', ...(token !== undefined && { authorization: token }) };
    const options = { method: 'POST', headers, agent: false, ...material };
    const sent = httpsRequest(`https://${cluster.endpoints[0]}/v3/${path}`, options, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    sent.on('error', reject);
    sent.end(body);
  });
}

function postHttp2(
  cluster: EtcdCluster,
  path: string,
  body: string,
  token?: string,
  material = materialOf(cluster),
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const session = connectHttp2(`https://${cluster.endpoints[0]}`, material);
    session.on('error', reject);
    const stream = session.request({
      ':method': 'POST',
      ':path': `/v3/${path}`,
      accept: '*/*',
      ...(token !== undefined && { authorization: token }),
    });
    let status = 0;
    let text = '';
    stream.on('response', (headers) => (status = headers[':status'] ?? 0));
    stream.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
    stream.on('error', reject);
    stream.on('end', () => {
      session.close();
      resolve({ status, text });
    });
    stream.end(body);
  });
}
