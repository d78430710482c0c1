import { createServer, type Server } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { portOf } from '../../../support/servers/ports.ts';
import { run } from '../../../support/processes/run.ts';
import { builtFile, onNode } from './file.ts';

type Seen = readonly [exitCode: number | null, stdout: string, stderr: string];

async function seen(argv: readonly [string, ...string[]], words: readonly string[]): Promise<Seen> {
  const { exitCode, stdout, stderr } = await run({ argv: [...argv, ...words], env: {} });
  // Node and Bun word TLS errors differently and use different codes for the same alert, so mask those parts.
  return [exitCode, stdout.toString(), stderr.toString().replaceAll(/ERR_SSL_\w+|(?<=: )[\w ]*alert[\w ]*/g, '…')];
}

/** Bun implements sockets differently from Node, but both builds must report connection errors in the same words. */
const sameAsOnNode = async (...words: readonly string[]): Promise<Seen> => {
  const [standalone, node] = await Promise.all([
    seen([builtFile()], words),
    seen([process.execPath, onNode('etcdctl')], words),
  ]);
  expect(standalone).toEqual(node);
  return standalone;
};

describe('a server that cannot be reached', () => {
  const saying = (text: string): Server => createServer((socket) => socket.on('error', () => {}).end(text));
  const mute = saying('');
  const web = saying('HTTP/1.1 400 Bad Request\r\n\r\n');
  beforeAll(async () => {
    builtFile();
    for (const server of [mute, web]) await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  });
  afterAll(() => {
    mute.close();
    web.close();
  });

  it.each([
    ['nobody listens', () => '127.0.0.1:1'],
    ['the name does not resolve', () => 'etcd.invalid:2379'],
    ['there is no such socket', () => 'unix:///no-such-path/etcd.sock'],
    ['it hangs up', () => `127.0.0.1:${portOf(mute)}`],
    ['it speaks HTTP/1', () => `127.0.0.1:${portOf(web)}`],
    ['it speaks no TLS', () => `https://127.0.0.1:${portOf(web)}`],
  ])(
    'the standalone executable reports the same connection error as the Node build when %s',
    async (_why, endpoint) => {
      const timeouts = ['--dial-timeout=1s', '--command-timeout=1s'];
      const [exitCode] = await sameAsOnNode(...timeouts, `--endpoints=${endpoint()}`, 'get', 'k');
      expect(exitCode).toBe(1);
    },
  );
});

describeEtcd('certificates of the standalone file', (release) => {
  let cluster: EtcdCluster;
  let to: string[];
  const pem = (name: string): string => `${cluster.credentials?.directory}/${name}`;
  beforeAll(async () => {
    cluster = await startCluster({ release, transport: 'mtls' });
    // A certificate error ends the command early. The long timeouts only give a busy machine time for the handshake.
    to = [`--endpoints=https://${cluster.endpoints.join()}`, '--dial-timeout=30s', '--command-timeout=30s'];
  });
  afterAll(() => cluster.stop());
  const client = (): string[] => [`--cert=${pem('client.crt')}`, `--key=${pem('client.key')}`];

  it('the standalone executable accepts valid certificates', async () => {
    expect(await sameAsOnNode(...to, `--cacert=${pem('ca.crt')}`, ...client(), 'put', 'k', 'v')).toEqual([
      0,
      'OK\n',
      '',
    ]);
  });

  it('the standalone executable does not verify the server with --insecure-skip-tls-verify', async () => {
    expect(await sameAsOnNode(...to, '--insecure-skip-tls-verify', ...client(), 'get', 'k')).toEqual([0, 'k\nv\n', '']);
  });

  it.each<[string, () => string[]]>([
    ['of another authority', () => [`--cacert=${pem('other-ca.crt')}`, ...client()]],
    ['of an authority of the system', () => client()],
    ['of nobody', () => [`--cacert=${pem('empty.crt')}`, ...client()]],
    ['for another name', () => [`--cacert=${pem('ca.crt')}`, ...client(), '--discovery-srv=other.invalid']],
    ['that are missing on this side', () => [`--cacert=${pem('ca.crt')}`]],
    [
      'that have expired',
      () => [`--cacert=${pem('ca.crt')}`, `--cert=${pem('expired.crt')}`, `--key=${pem('expired.key')}`],
    ],
  ])('the standalone executable refuses certificates like the Node build: %s', async (_whose, flags) => {
    const [exitCode] = await sameAsOnNode(...to, ...flags(), 'get', 'k');
    expect(exitCode).not.toBe(0);
  });
});
