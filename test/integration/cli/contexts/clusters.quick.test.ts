import { once } from 'node:events';
import {
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { etcdctlTree } from '../../../../src/cli/etcdctl-tree.ts';
import { main } from '../../../../src/cli/main.ts';
import { RangeResponse } from '../../../../src/protocol/wire/codecs.ts';
import { AuthenticateRequest, AuthenticateResponse } from '../../../../src/protocol/wire/gen/rpc/auth.ts';
import { fakeIo } from '../../../support/fakes/fake-io.ts';
import { Home } from '../../../support/home.ts';
import { issueAuthority, writePair } from '../../../support/pki.ts';

/** The certificate and credentials that a server receives from a connecting client. */
interface Visit {
  readonly certificate: string | undefined;
  readonly serverName: string;
  readonly user: string;
  readonly password: string;
  readonly token: string;
}

const home = new Home();
const io = (env: object = {}) => fakeIo({ env: { ...home.env, ...env } });

/** A server with its own CA, and a matching context. */
class Cluster {
  readonly name: string;
  visits: Visit[] = [];
  #server: Http2SecureServer | undefined;
  #flags: Readonly<Record<'endpoints' | 'cacert' | 'cert' | 'key' | 'user', string>> | undefined;

  constructor(name: string) {
    this.name = name;
  }

  async start(): Promise<void> {
    const authority = await issueAuthority(`authority of ${this.name}`);
    const own = await authority.issue({ commonName: 'server', hosts: ['localhost'] });
    const pair = await writePair(home.path, this.name, await authority.issue({ commonName: `client of ${this.name}` }));
    const { cert: cacert } = await writePair(home.path, `${this.name}-ca`, authority);
    this.#server = createSecureServer({ ...own, requestCert: true, rejectUnauthorized: false });
    this.#server.on('stream', (stream: ServerHttp2Stream, headers) => void this.#answer(stream, headers));
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
    const { port } = this.#server.address() as AddressInfo;
    this.#flags = {
      endpoints: `https://localhost:${port}`,
      cacert,
      ...pair,
      user: `${this.name}:secret of ${this.name}`,
    };
    expect(await main(etcdctlTree, ['context', 'add', this.name, ...this.flags()], io())).toBe(0);
  }

  flags(...names: string[]): string[] {
    const entries = Object.entries(this.#flags ?? {});
    return entries
      .filter(([flag]) => names.length === 0 || names.includes(flag))
      .map(([flag, value]) => `--${flag}=${value}`);
  }

  variables(...names: string[]): Record<string, string> {
    const pairs = this.flags(...names).map((flag) => /^--(\w+)=(.*)$/s.exec(flag)?.slice(1) ?? []);
    return Object.fromEntries(pairs.map(([flag = '', value = '']) => [`ETCDCTL_${flag.toUpperCase()}`, value]));
  }

  /** The visit of a client that uses all of this cluster's credentials. */
  get whole(): Visit[] {
    const common = { certificate: `client of ${this.name}`, serverName: 'localhost' };
    return [
      { ...common, user: this.name, password: `secret of ${this.name}`, token: '' },
      { ...common, user: '', password: '', token: `token of ${this.name}` },
    ];
  }

  stop(): void {
    this.#server?.close();
  }

  async #answer(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of stream) chunks.push(Buffer.from(chunk));
    const isLogin = String(headers[':path']).endsWith('/Authenticate');
    const { name, password } = AuthenticateRequest.decode(
      isLogin ? Buffer.concat(chunks).subarray(5) : Buffer.alloc(0),
    );
    const { socket } = stream.session ?? {};
    if (!(socket instanceof TLSSocket)) throw new Error('no TLS');
    const { subject } = socket.getPeerCertificate();
    const serverName = Reflect.get(socket, 'servername');
    const visit = {
      certificate: subject === undefined ? undefined : String(subject.CN),
      serverName: String(serverName),
      user: name,
      password,
      token: headers['token'] === undefined ? '' : String(headers['token']),
    };
    // Duplicates are dropped, because a read that times out is sent again.
    if (!isDeepStrictEqual(visit, this.visits.at(-1))) this.visits.push(visit);
    const message = isLogin
      ? AuthenticateResponse.encode(AuthenticateResponse.fromPartial({ token: `token of ${this.name}` })).finish()
      : RangeResponse.encode(RangeResponse.fromPartial({})).finish();
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.end(Buffer.concat([prefix, message]));
  }
}

const a = new Cluster('a');
const b = new Cluster('b');

beforeAll(async () => {
  await a.start();
  await b.start();
  home.use('a');
});
afterAll(() => {
  a.stop();
  b.stop();
});
beforeEach(() => {
  a.visits = [];
  b.visits = [];
});

describe('two clusters with separate CAs', () => {
  const stranger = { certificate: undefined, serverName: 'localhost', user: '', password: '', token: '' };
  it.each([
    ['the current context', [], () => ({}), () => [a.whole, []]],
    ['--context', ['--context=b'], () => ({}), () => [[], b.whole]],
    ['--context beside all variables of the other', ['--context=b'], () => a.variables(), () => [[], b.whole]],
    ['ETCDCTL_CONTEXT', [], () => ({ ETCDCTL_CONTEXT: 'b' }), () => [[], b.whole]],
    ['two variables of the other', [], () => b.variables('endpoints', 'cacert'), () => [[], [stranger]]],
    ['all variables of the other', [], () => b.variables(), () => [[], b.whole]],
  ])('with %s, each cluster receives only its own credentials', async (_how, argv, env, expected) => {
    const run = io(env());
    expect({ code: await main(etcdctlTree, ['get', 'k', ...argv], run), err: run.err() }).toEqual({ code: 0, err: '' });
    expect([a.visits, b.visits]).toEqual(expected());
  });

  it("the current context's credentials are not sent to another cluster that is selected by flags", async () => {
    expect(await main(etcdctlTree, ['get', 'k', ...b.flags('endpoints', 'cacert')], io())).toBe(0);
    expect([a.visits, b.visits]).toEqual([[], [stranger]]);
  });

  it('the CA of one context is not trusted for the cluster of another context', async () => {
    const run = io();
    const argv = [
      'get',
      'k',
      ...b.flags('endpoints'),
      `--cacert=${join(home.path, 'a-ca.crt')}`,
      '--command-timeout=2s',
    ];
    expect(await main(etcdctlTree, argv, run)).toBe(1);
    expect([a.visits, b.visits]).toEqual([[], []]);
  });
});
