/** A gRPC server that answers every call with the key foo, which has the value bar. */
import { createSecureServer, createServer, type SecureServerOptions, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, type Server } from 'node:net';
import { RangeResponse } from '../../../src/protocol/wire/codecs.ts';

export interface OneKeyServer {
  readonly endpoint: string;
  readonly port: number;
  readonly server: Server;
  close(): void;
}

/**
 * @param tls the options for a TLS server
 * @param pages the number of responses that say that there are more keys
 */
export async function startOneKeyServer(tls?: SecureServerOptions, pages = 0): Promise<OneKeyServer> {
  const kv = { key: Buffer.from('foo'), value: Buffer.from('bar') };
  let answers = 0;
  const answer = (): Buffer => {
    answers += 1;
    const range = { kvs: [kv], count: 1n, more: answers <= pages };
    const message = RangeResponse.encode(RangeResponse.fromPartial(range)).finish();
    const header = Buffer.alloc(5);
    header.writeUInt32BE(message.length, 1);
    return Buffer.concat([header, message]);
  };
  const server = tls === undefined ? createServer() : createSecureServer(tls);
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.on('error', () => {}); // a client may exit without closing its connection
    stream.resume();
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.end(answer());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return { endpoint: `127.0.0.1:${port}`, port, server, close: () => server.close() };
}
