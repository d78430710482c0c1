import { expect, it } from 'vitest';
import { readRecording } from '../../../parity/v2/recording.ts';
import { runCli } from '../../../support/cli.ts';
import { type Seen, serveHttp } from '../../../support/servers/http-server.ts';

/** Go's JSON has empty fields that etcd ignores. */
const essence = ({ body, ...rest }: Seen) => ({
  ...rest,
  body: body.replace(/,"roles":null|,"permissions":\{"kv":\{"read":null,"write":null\}\}/, ''),
});

it.each(readRecording().map((recorded) => [recorded.words.join(' '), recorded] as const))(
  'the v2 line %s sends the requests of etcdctl 3.3, and prints its result',
  async (_, { words, exchanges, ...result }) => {
    const replies = exchanges.map(({ reply }) => reply);
    const { url, seen } = await serveHttp(() => replies.shift() ?? { status: 500, body: '' });
    const { code, out, err } = await runCli(
      ['--no-sync', '--timeout=0', '--total-timeout=0', '-C', url, ...words],
      undefined,
      { env: { ETCDCTL_API: '2' } },
    );
    expect({ stdout: out, error: err.split('\n')[0], exitCode: code }).toEqual(result);
    expect(seen).toEqual(exchanges.map(({ request }) => essence(request)));
  },
);
