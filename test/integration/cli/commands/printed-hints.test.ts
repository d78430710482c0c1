/** The commands that hints print, on real etcd. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { printedCommands } from '../../../support/printed-commands.ts';
import { useClusterCommands } from './cluster-commands.ts';

describeNewestEtcd('printed hints', (release) => {
  const { cluster, ours, onTerminal, go, paste } = useClusterCommands(release);

  /** Runs a word that is no command, and returns the lines of its hints with the placeholders filled in. */
  async function recipe(word: string, values: Record<string, string>): Promise<string[]> {
    const { code, err } = await ours([word, 'a']);
    expect(code).toBe(1);
    const filled = err.replaceAll(/\b[A-Z]{3,}\b/g, (name) => values[name] ?? name);
    return filled
      .trimEnd()
      .split('\n')
      .slice(1)
      .map((line) => line.replace(/^ *(hint: .*?(: |:$))?/, ''));
  }

  it('the recipe for diff compares two clusters', async () => {
    const other = await startCluster({ release });
    onTestFinished(() => other.stop());
    const compare = async (second: EtcdCluster) =>
      paste((await recipe('diff', { URLS: second.endpoints[0]! })).find((line) => line.includes('export'))!);
    await go('put', '/only/here', '1');
    expect(await compare(cluster())).toMatchObject({ code: 1, err: expect.stringContaining('the same cluster') });
    expect(await compare(other)).toMatchObject({ code: 8, out: expect.stringContaining('- /only/here\n') });
  });

  it('snapshot diff with one file, and a snapshot as a prefix, print the command that does the job', async () => {
    const file = join(cluster().directory, 'backup.db');
    await go('put', '/saved/a', '1');
    await go('snapshot', 'save', file);
    await go('put', '/after/backup', '1');
    const [compare] = printedCommands((await ours(['snapshot', 'diff', file])).err);
    expect((await paste(compare!)).out).toBe('+ /after/backup\n');
    for (const command of ['top', 'du', 'ls']) {
      const [read] = printedCommands((await ours([command, file])).err);
      expect(await paste(read!)).toMatchObject({ code: 0, out: expect.stringContaining('/') });
    }
  });

  it('history --since says that etcd has no times, and its hint lists revisions', async () => {
    await go('put', '/since/a', '1');
    const { code, err } = await ours('history /since/a --since=1h');
    expect([code, err]).toEqual([1, expect.stringContaining('use --rev=N, or --limit=N')]);
    expect((await paste(printedCommands(err)[0]!.replace('PREFIX', '/since/'))).out).toMatch(
      /^revision \d+: PUT \/since\/a/,
    );
  });

  it.each(['get', 'del', 'ls', 'du', 'top', 'history'])(
    '%s names --glob on a terminal if a * matches nothing',
    async (command) => {
      await go('put', '/star/a', '1');
      const hint = (await onTerminal([command, '/star/*'])).err.replaceAll('\r', '\n');
      // A command that has --glob itself names only the flags to add.
      const flags = /matches: add (.*)/.exec(hint)?.[1]?.split(' ');
      const matches = await (flags ? ours([command, '/star/*', ...flags]) : paste(printedCommands(hint)[0]!));
      expect(matches.out).toMatch(/^\/star\/a$/m);
      expect(await go('get', '/star/a', '--print-value-only')).toBe('1\n');
      expect((await ours([command, '/star/*'])).err).not.toContain('wildcard');
    },
  );

  it('get names --decode on a terminal if it prints a Kubernetes object in protobuf', async () => {
    await cluster().gateway.call('kv/put', { key: btoa('/object'), value: btoa('k8s\0rest') });
    expect((await onTerminal('get /object')).err).toBe('hint: add --decode to read Kubernetes objects as YAML\n');
    expect((await onTerminal('get /object --keys-only')).err + (await ours('get /object')).err).toBe('');
  });
});
