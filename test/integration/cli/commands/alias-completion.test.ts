/** Tab under aliases, in real interactive shells on a terminal. Each cluster has one key, which Tab would insert. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { Home } from '../../../support/home.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { subject } from '../../../support/processes/subject.ts';
import { skipped } from '../../../support/skipped.ts';

const START_UP = {
  bash: ['.bashrc', `PS1='ready> '; cd; eval "$(etcdctl completion bash)"; show() { echo "<$*>"; }`],
  zsh: ['.zshrc', `PS1='ready> '; cd; eval "$(etcdctl completion zsh)"; show() { echo "<$*>"; }`],
  fish: [
    '.config/fish/config.fish',
    `function fish_prompt; echo 'ready> '; end; cd; etcdctl completion fish | source; function show; echo "<$argv>"; end`,
  ],
} as const;

/** Completion has a short default timeout, which a busy machine would exceed. */
const PATIENT = '--command-timeout=40s';

const EXEC = 'kubectl exec -it -n kube-system etcd-m1 -- etcdctl --endpoints=$MEANT';

let meant: Cluster;
let other: Cluster;

beforeAll(async () => {
  meant = await startCluster({ data: { '/k-meant': '' } });
  other = await startCluster({ data: { '/k-other': '' } });
});

afterAll(() => Promise.all([meant.stop(), other.stop()]));

for (const shell of ['bash', 'zsh', 'fish'] as const) {
  if (spawnSync(shell, ['-c', ':']).status !== 0) {
    skipped(`completion under an alias in ${shell}`, `needs ${shell}`);
    continue;
  }
  describe(`completion under an alias in ${shell}`, () => {
    let home: Home;

    beforeAll(() => {
      home = new Home();
      home.write('other', { version: 1, endpoints: other.endpoints });
      home.use('other');
      // If these folders exist, fish does not start to read all man pages.
      for (const folder of [
        'bin',
        '.local/share/fish/generated_completions',
        '.cache/fish/generated_completions',
        '.config/fish',
      ])
        mkdirSync(join(home.path, folder), { recursive: true });
      writeFileSync(join(home.path, '.zshenv'), 'unsetopt global_rcs\n');
      symlinkSync(subject('etcdctl'), join(home.path, 'bin/etcdctl'));
      writeFileSync(join(home.path, 'bin/kubectl'), '#!/bin/sh\ncase $1 in exec|get) touch ~/ran; esac\n', {
        mode: 0o755,
      });
    });

    /** Types a line with its Tabs in a new shell, and returns the completed line without running it. */
    async function completed(definition: string, typed: string): Promise<string> {
      const [file, text] = START_UP[shell];
      writeFileSync(join(home.path, file), `${text}\n${definition}\n`);
      const env = { ...home.env, PATH: `${home.path}/bin:${process.env.PATH}`, ETCDCTL_DIAL_TIMEOUT: '40s' };
      // Without a locale, fish garbles the accent in the folders of the tests.
      const terminal = { TERM: 'dumb', LANG: 'C.UTF-8' };
      const screen = new Screen([shell, '-i'], { ...env, ...terminal, MEANT: meant.endpoints.join() }, 250);
      onTestFinished(() => screen.close());
      await screen.shows('ready>');
      // Ctrl-A goes to the start of the line, so that `show` runs instead of etcdctl.
      const shown = await screen.type(`${typed} end\x01show \r`, / end>/);
      expect(existsSync(join(home.path, 'ran'))).toBe(false);
      return /<(.*) end>/.exec(shown)![1]!;
    }

    const keyUnder = async (definition: string, start = 'etcdctl'): Promise<string | undefined> =>
      (await completed(definition, `${start} ${PATIENT} del /k-\t`)).split(' ').at(-1);

    it('without an alias, Tab offers the keys of the current context', async () => {
      expect(await keyUnder('')).toBe('/k-other');
    });

    it.each([
      '"export ETCDCTL_API=3; command etcdctl --endpoints=$MEANT"',
      '"ETCDCTL_API=3 command etcdctl --endpoints=$MEANT"',
      `'etcdctl --endpoints "$MEANT"'`,
      '"env ETCDCTL_ENDPOINTS=$MEANT etcdctl"',
      // In fish, these aliases would call themselves.
      ...(shell === 'fish'
        ? []
        : ['"export ETCDCTL_API=3; etcdctl --endpoints=$MEANT"', '"ETCDCTL_ENDPOINTS=$MEANT etcdctl"']),
    ])("under the alias %s, Tab offers the keys of the alias's cluster", async (alias) => {
      expect(await keyUnder(`alias etcdctl=${alias}`)).toBe('/k-meant');
    });

    it.each([`"${EXEC}"`, `'etcdctl --endpoints="$(kubectl get pod)"'`, '"sudo etcdctl"'])(
      'under the alias %s, Tab offers commands and flags, but no keys',
      async (alias) => {
        expect(await keyUnder(`alias etcdctl=${alias}`)).toBe('/k-');
        expect(await completed(`alias etcdctl=${alias}`, 'etcdctl endpoint hea\t--clus\t')).toBe(
          'etcdctl endpoint health --cluster',
        );
      },
    );

    it('Tab follows a function, and does not run it', async () => {
      const body = 'command etcdctl --endpoints=$MEANT';
      const define = (text: string): string =>
        shell === 'fish' ? `function etcdctl; ${text} $argv; end` : `etcdctl() { ${text} "$@"; }`;
      expect([await keyUnder(define(body)), await keyUnder(define(EXEC))]).toEqual(['/k-meant', '/k-']);
    });

    it("Tab offers no keys if the alias's endpoints disagree with a named context", async () => {
      expect(await keyUnder('alias etcdctl="etcdctl --endpoints=$MEANT"', 'etcdctl --context=other')).toBe('/k-');
    });

    it.each(['command etcdctl', '\\etcdctl', 'sudo etcdctl'])('Tab does not apply the alias to %s', async (start) => {
      expect(await keyUnder('alias etcdctl="etcdctl --endpoints=$MEANT"', start)).not.toBe('/k-meant');
    });

    it('Tab follows an alias of another name', async () => {
      const registration = shell === 'bash' ? '; complete -F __etcdctl_complete e' : '';
      expect(await keyUnder(`alias e="etcdctl --endpoints=$MEANT"${registration}`, 'e')).toBe('/k-meant');
    });

    it('Tab follows a variable before the command', async ({ skip }) => {
      skip(shell === 'bash', 'bash does not show such a variable to a completion function');
      expect(await keyUnder('', 'ETCDCTL_ENDPOINTS=$MEANT etcdctl')).toBe('/k-meant');
    });
  });
}
