import { expect, it } from 'vitest';
import { run } from '../../../support/processes/run.ts';

it.each([true, false])(
  'a program exits after stopping its cluster, even with an open watcher (listen: %s)',
  async (listen) => {
    const program = `
    import { startCluster } from 'etcdctl';
    const cluster = await startCluster({ listen: ${listen} });
    const client = cluster.client();
    await client.watch().key('a').create();
    await client.namespace('n/').watch().key('a').create();
    await cluster.stop();
    await client.get('a').catch((error) => console.log(error.message));`;
    const { stdout, exitCode } = await run({
      argv: [process.execPath, '--input-type=module', '--eval', program],
      timeoutMs: 40_000,
    });
    expect({ exitCode, stdout: stdout.toString() }).toEqual({
      exitCode: 0,
      stdout: expect.stringContaining('the client was already closed'),
    });
  },
);
