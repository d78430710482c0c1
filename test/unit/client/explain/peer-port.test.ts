import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { readEndpoints } from '../../../../src/client/endpoints/endpoints.ts';
import { explainEndpoints, type Situation, withPeerPorts } from '../../../../src/client/explain/index.ts';
import { OwnFailureCode, TransportFailure } from '../../../../src/protocol/grpc/index.ts';
import { withText } from '../../../support/advice.ts';

let server: Server | undefined;
afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

/** Starts a server that gives every request this answer, or never answers if it is undefined. */
async function listen(
  answer: ((port: number) => string) | undefined,
  headers: Record<string, string>,
): Promise<number> {
  const started = createServer((_request, response) => {
    const { port } = started.address() as AddressInfo;
    if (answer !== undefined) response.writeHead(200, headers).end(answer(port));
  });
  server = started;
  await new Promise<void>((resolve) => started.listen(0, '127.0.0.1', resolve));
  return (started.address() as AddressInfo).port;
}

function situation(endpoint: string, code: string = OwnFailureCode.NotHttp2): Situation {
  const failure = new TransportFailure('http2', code, endpoint, 'no');
  return {
    endpoints: readEndpoints([endpoint], false).map((each) => ({ endpoint: each, failure, isConnected: false })),
  };
}

const ofCluster = { 'X-Etcd-Cluster-ID': '1' };
const member = (port: number, client: string): object => ({
  peerURLs: [`http://127.0.0.1:${port}`],
  clientURLs: [client],
});

describe('an endpoint that answers no gRPC', () => {
  it.each<[string, (port: number) => string, RegExp]>([
    [
      'lists members',
      (port) => JSON.stringify([member(1, 'http://other:2379'), member(port, 'http://mine:2379')]),
      /: http:\/\/mine:2379$/,
    ],
    ['lists nothing to read', () => 'x', /: 2379 by default$/],
    [
      'lists a URL with an escape code',
      (port) => JSON.stringify([member(port, 'http://\u001b[31m')]),
      /: 2379 by default$/,
    ],
  ])('an endpoint is recognized as a peer port if it %s', async (_what, answer, hint) => {
    const endpoint = `127.0.0.1:${await listen(answer, ofCluster)}`;
    const [found] = explainEndpoints(await withPeerPorts(situation(endpoint)));
    expect(found).toMatchObject({ endpoint, cause: expect.stringContaining('peer port of an etcd member') });
    expect(found?.hint).toMatch(hint);
  });

  it.each<[string, ((port: number) => string) | undefined, Record<string, string>]>([
    ['is no etcd', () => '[]', {}],
    ['says nothing', undefined, ofCluster],
  ])('an endpoint is not reported as a peer port if it %s', async (_what, answer, headers) => {
    const before = situation(`127.0.0.1:${await listen(answer, headers)}`);
    expect(explainEndpoints(await withPeerPorts(before))).toEqual(explainEndpoints(before));
  });

  it('the client does not check whether an endpoint is a peer port if it already knows why the call failed', async () => {
    const endpoint = `127.0.0.1:${await listen(() => '[]', ofCluster)}`;
    const before = situation(endpoint, OwnFailureCode.KeepAliveTimeout);
    expect(await withPeerPorts(before)).toEqual(before);
  });

  it('a failure on port 2380 gets a hint that this is the default peer port', () => {
    const [found] = explainEndpoints(situation('127.0.0.1:2380'));
    expect(withText(found?.hint)).toMatch(
      /^2380 is the peer port of etcd by default: the client port is 2379; else .*use https/,
    );
  });
});
