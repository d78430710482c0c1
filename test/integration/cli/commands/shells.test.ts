/** Completion and the shell of `sandbox`, in real interactive shells on a terminal. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { Home } from '../../../support/home.ts';
import { runPrinted } from '../../../support/printed-commands.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { skipped } from '../../../support/skipped.ts';
import { subject } from '../../../support/processes/subject.ts';

const isMissing = (shell: string): boolean => spawnSync(shell, ['-c', ':']).status !== 0;

/** A home directory whose start-up files set a prompt, and then run `lines`. */
function homeWith(lines: string): Home {
  const home = new Home();
  for (const name of ['.bashrc', '.zshrc', '.shrc']) writeFileSync(join(home.path, name), `PS1='ready> '\n${lines}\n`);
  writeFileSync(join(home.path, '.zshenv'), 'unsetopt global_rcs\n');
  return home;
}

const keys = ['/a b/c d', '/host:2379', "/it's", '/k=v', '/q"$x!', '/run$(touch hacked)', '/x:a1', '/x:a2', '/東京'];

const PATIENT = '--command-timeout=40s';

for (const shell of ['bash', 'zsh'] as const) {
  if (isMissing(shell)) {
    skipped(`completion in ${shell}`, `needs ${shell}`);
    continue;
  }
  describe(`completion in ${shell}`, () => {
    let cluster: Cluster;
    let home: Home;
    let screen: Screen;
    let leaseId: string;
    let round = 0;

    beforeAll(async () => {
      cluster = await startCluster({ data: Object.fromEntries(keys.map((key) => [key, ''])) });
      const endpoints = { ETCDCTL_ENDPOINTS: cluster.endpoints.join(), ETCDCTL_DIAL_TIMEOUT: '40s' };
      const setUp = ['role add readers', 'user add alice:secret', 'lease grant 3600'];
      const { out } = await runPrinted(setUp.map((line) => `etcdctl ${PATIENT} ${line}`).join('\n'), {
        env: endpoints,
      });
      leaseId = /lease (\w+) granted/.exec(out)![1]!;
      home = homeWith(`cd; eval "$(etcdctl completion ${shell})"; show() { shift; printf '<%s>' "$@"; echo; }`);
      home.write('production', { version: 1, endpoints: cluster.endpoints });
      writeFileSync(join(home.path, 'authority.crt'), '');
      mkdirSync(join(home.path, 'bin'));
      symlinkSync(subject('etcdctl'), join(home.path, 'bin/etcdctl'));
      const env = { ...home.env, ...endpoints, LANG: 'C.UTF-8', PATH: `${home.path}/bin:${process.env.PATH}` };
      screen = new Screen(
        [shell, '-i'],
        { ...env, TEST_COMPLETION_TIMEOUT_MS: '40000', EP: endpoints.ETCDCTL_ENDPOINTS },
        200,
      );
      await screen.shows('ready>');
    });

    afterAll(async () => {
      await screen.close();
      await cluster.stop();
    });

    /** Types a line with its Tabs, and returns the last argument that the shell makes of the completed line. */
    async function lastArgument(typed: string): Promise<string | undefined> {
      const end = `end${++round}`;
      // Ctrl-A goes to the start of the line, so that `show` runs instead of etcdctl.
      const text = await screen.type(`etcdctl ${typed} ${end}\x01show \r`, new RegExp(`<${end}>\\n+ready>`));
      return new RegExp(`<([^<]*)><${end}>`).exec(text)?.[1];
    }

    it.each([
      ['endpoint hea\t', 'health'],
      ['--context=\t', '--context=production'],
      ['--context pro\t', 'production'],
      ['get -w=ya\t', '-w=yaml'],
      ['get --cacert=auth\t', '--cacert=authority.crt'],
      ['get --kind=pods,deplo\t', '--kind=pods,deployments'],
      ['help recov\t', 'recovery'],
      ['get /a\t\t', '/a b/c d'],
      ['get "/a b/c\t', '/a b/c d'],
      ['get /host:\t', '/host:2379'],
      ['get /x\t2', '/x:a2'],
      ['get /k=\t', '/k=v'],
      ['get /it\t', "/it's"],
      ["get '/it\t", "/it's"],
      ['get "/q\t', '/q"$x!'],
      ['get /ru\t', '/run$(touch hacked)'],
      ['get /東\t', '/東京'],
      ['--endpoints=$EP get /ho\t', '/host:2379'],
      ['user grant-role al\t', 'alice'],
      ['user grant-role alice rea\t', 'readers'],
    ])('the shell completes %j to %s', async (typed, expected) => {
      expect(await lastArgument(typed)).toBe(expected);
    });

    it('members and leases are completed, also after an endpoint with colons', async () => {
      expect(await lastArgument(`--endpoints=${cluster.endpoints[0]} member remove \t`)).toBe(cluster.members[0]!.name);
      expect(await lastArgument('lease revoke \t')).toBe(leaseId);
      expect(await lastArgument('put k v --lease=\t')).toBe(`--lease=${leaseId}`);
    });
  });
}

for (const shell of ['bash', 'zsh', 'sh'] as const) {
  const title = `the ${shell} of sandbox reads no start-up file, and its prompt says whether etcdctl reaches the sandbox`;
  if (isMissing(shell)) {
    skipped(title, `needs ${shell}`);
    continue;
  }
  it(title, async () => {
    const home = homeWith('export ETCDCTL_ENDPOINTS=unix:///nowhere');
    const env = { ...home.env, SHELL: shell, ENV: join(home.path, '.shrc') };
    const history = 'an old command\n'.repeat(1000);
    writeFileSync(join(home.path, '.bash_history'), history);
    const screen = new Screen([subject('etcdctl'), 'sandbox'], env, 200, 50);
    onTestFinished(() => screen.close());
    expect(await screen.shows('(sandbox) $')).toContain('Type exit to leave the shell');
    await screen.type('echo "<$ETCDCTL_ENDPOINTS>"\r', /^<127\.0\.0\.1:\d+>\n\(sandbox\) \$/m);
    if (shell !== 'sh') await screen.type('etcdctl vers\t\r', /API version.*\n\(sandbox\) \$/);
    for (const [change, back] of [
      ['alias etcdctl=true', 'unalias etcdctl'],
      ['etcdctl() { :; }', 'unset -f etcdctl'],
      ['export ETCDCTL_CONTEXT=prod', 'unset ETCDCTL_CONTEXT'],
    ]) {
      await screen.type(`${change}\r`, `${change}\n(Warning: etcdctl may reach another cluster) $`);
      await screen.type(`${back}\r`, `${back}\n(sandbox) $`);
    }
    expect(await screen.type('exit 3\r', 'exit code 3.')).toContain('You have left the sandbox. Its data is gone.');
    expect(readFileSync(join(home.path, '.bash_history'), 'utf8')).toBe(history);
  });
}
