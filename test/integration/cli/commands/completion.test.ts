/**
 * One table of lines, in real interactive shells on a terminal. Each cluster has one key, which Tab would insert.
 * Every other program that the lines name is a decoy that records its start.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type Cluster, startCluster } from '../../../../src/embed/index.ts';
import { Home } from '../../../support/home.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { subject } from '../../../support/processes/subject.ts';
import { skipped } from '../../../support/skipped.ts';

const SHELLS = ['bash', 'zsh', 'fish'] as const;
type Shell = (typeof SHELLS)[number];
type ByShell<T> = T | (Partial<Record<Shell, T>> & { readonly others?: T });

/** Without this package, bash does not complete behind words such as `sudo`. */
const BASH_COMPLETION = '/usr/share/bash-completion/bash_completion';

const DECOYS = ['sudo', 'watch', 'xargs', 'time', 'env', 'kubectl', 'docker', 'erase', 'produce', 'e', 'wrapper'];

const load = (shell: Shell): string =>
  ['etcdctl', 'etcdutl']
    .map((tool) => `command ${tool} completion ${shell}`)
    .map((line) => (shell === 'fish' ? `${line} | source` : `eval "$(${line})"`))
    .join('\n');

/** Ctrl-T shows the line as it is, so that no line ever runs. */
const START_UP = {
  bash: ['.bashrc', `PS1='ready> '; . ${BASH_COMPLETION}; bind -x '"\\C-t": echo "«$READLINE_LINE»"'`],
  zsh: ['.zshrc', `PS1='ready> '; show() { print -r "«$BUFFER»"; }; zle -N show; bindkey '^T' show`],
  fish: [
    '.config/fish/config.fish',
    `function fish_prompt; echo 'ready> '; end; set fish_autosuggestion_enabled 0; bind \\ct 'echo «(commandline)»'`,
  ],
} as const;

const EXEC = 'kubectl exec -it -n kube-system etcd-m1 -- etcdctl --endpoints=$MEANT';
const ALIAS = 'alias etcdctl="etcdctl --endpoints=$MEANT"';

const [MEANT, OTHER, NONE] = ['/k-meant', '/k-other', '/k-'];

/** Defines a function. If it has another name than the tool, it gets the tool's completion in the shell's usual way. */
function functionOf(name: string, body: string): ByShell<string> {
  const text = `${name}() { ${body} "$@"; }`;
  if (name === 'etcdctl') return { fish: `function etcdctl; ${body} $argv; end`, others: text };
  return {
    bash: `${text}; complete -F __etcdctl_complete ${name}`,
    zsh: `${text}; compdef ${name}=etcdctl`,
    fish: `function ${name} --wraps etcdctl; ${body} $argv; end`,
  };
}

const aliasOf = (body: string, tool = 'etcdctl'): ByShell<string> => ({
  bash: `alias e="${body}"; complete -F __${tool}_complete e`,
  others: `alias e="${body}"`,
});

/** A definition, the words before the tool's arguments, and what Tab makes of `/k-`. A shell without a value is left out. */
const STARTS: readonly (readonly [definition: ByShell<string>, start: string, key: ByShell<string>])[] = [
  ['', 'etcdctl', OTHER],
  ['', './bin/etcdctl', OTHER],
  ['', 'etcdctl --context=pod', NONE],
  ['', 'etcdctl --endpoints=$(produce)', { bash: NONE, zsh: NONE }],
  ['', 'etcdctl 2>errors > out', OTHER],
  ...['sudo', 'watch', 'xargs'].map((word) => [ALIAS, `${word} etcdctl`, NONE] as const),
  [ALIAS, 'command etcdctl', { zsh: OTHER, others: NONE }],
  [ALIAS, 'env etcdctl', { zsh: OTHER, fish: NONE }],
  [ALIAS, 'time etcdctl', { zsh: MEANT, others: NONE }],
  [ALIAS, '\\etcdctl', { zsh: OTHER }],
  [ALIAS, 'produce | etcdctl', MEANT],
  [ALIAS, 'erase old.log $(etcdctl', { zsh: MEANT, fish: MEANT }],
  [ALIAS, 'erase "$(produce)" <(etcdctl', { zsh: MEANT }],
  [ALIAS, 'etcdctl --context=other', NONE],
  // bash does not show these words to a completion function.
  ['', 'ETCDCTL_ENDPOINTS=$MEANT etcdctl', { zsh: MEANT, fish: MEANT }],
  ['', 'export ETCDCTL_ENDPOINTS=$MEANT; etcdctl', { zsh: NONE, fish: NONE }],
  ['alias etcdctl="export ETCDCTL_API=3; command etcdctl --endpoints=$MEANT"', 'etcdctl', MEANT],
  ['alias etcdctl="ETCDCTL_API=3 command etcdctl --endpoints=$MEANT"', 'etcdctl', MEANT],
  [`alias etcdctl='etcdctl --endpoints "$MEANT"'`, 'etcdctl', MEANT],
  ['alias etcdctl="env ETCDCTL_ENDPOINTS=$MEANT etcdctl"', 'etcdctl', MEANT],
  // In fish, these two aliases would call themselves.
  ['alias etcdctl="export ETCDCTL_API=3; etcdctl --endpoints=$MEANT"', 'etcdctl', { bash: MEANT, zsh: MEANT }],
  ['alias etcdctl="ETCDCTL_ENDPOINTS=$MEANT etcdctl"', 'etcdctl', { bash: MEANT, zsh: MEANT }],
  [`alias etcdctl="${EXEC}"`, 'etcdctl', NONE],
  [`alias etcdctl='etcdctl --endpoints="$(kubectl get pod)"'`, 'etcdctl', NONE],
  ['alias etcdctl="sudo etcdctl"', 'etcdctl', NONE],
  [aliasOf('etcdctl --endpoints=$MEANT'), 'e', MEANT],
  [aliasOf('sudo etcdctl'), 'e', NONE],
  [functionOf('etcdctl', 'command etcdctl --endpoints=$MEANT'), 'etcdctl', MEANT],
  [functionOf('etcdctl', EXEC), 'etcdctl', NONE],
  [functionOf('e', 'etcdctl --endpoints=$MEANT'), 'e', { fish: NONE, others: MEANT }],
  [functionOf('e', 'docker exec etcd etcdctl'), 'e', NONE],
  [
    {
      bash: 'complete -F __etcdctl_complete wrapper',
      zsh: 'compdef wrapper=etcdctl',
      fish: 'complete -c wrapper -w etcdctl',
    },
    'wrapper',
    NONE,
  ],
];

/** A definition, a line with its Tabs, and the completed line. */
const LINES: readonly (readonly [definition: ByShell<string>, typed: string, completed: ByShell<string>])[] = [
  ...STARTS.map(([definition, start, key]) => {
    const line = (word?: string) => word && `${start} del --prefix ${word}`;
    const completed = Object.fromEntries(SHELLS.map((shell) => [shell, line(valueIn(shell, key))]));
    return [definition, `${start} del --pref\t/k-\t`, completed] as const;
  }),
  ['', 'etcdctl get --write-out=js\t', 'etcdctl get --write-out=json'],
  ['', 'etcdctl get --cacert=backu\t', 'etcdctl get --cacert=backup.db'],
  ['', 'etcdctl get /k > backu\t', 'etcdctl get /k > backup.db'],
  ['', 'etcdctl endpoint backu\t', 'etcdctl endpoint backu'],
  ['', 'etcdutl snapshot rest\tbacku\t', 'etcdutl snapshot restore backup.db'],
  [aliasOf('etcdutl snapshot', 'etcdutl'), 'e restore backu\t', 'e restore backup.db'],
  [aliasOf('etcdctl'), 'e get --cacert=backu\t', 'e get --cacert=backup.db'],
  [aliasOf('etcdctl'), 'e endpoint backu\t', 'e endpoint backu'],
  ['enable -n compopt', 'etcdutl snapshot restore backu\t', { bash: 'etcdutl snapshot restore backup.db' }],
  ['', 'sudo etcdutl snapshot rest\tbacku\t', 'sudo etcdutl snapshot restore backup.db'],
  [
    '',
    'erase old.log $(etcdutl snapshot rest\t',
    { bash: 'erase old.log $(etcdutl snapshot rest', others: 'erase old.log $(etcdutl snapshot restore' },
  ],
  ['', "watch 'etcdctl endpoint hea\t", { zsh: "watch 'etcdctl endpoint health" }],
  [aliasOf('sudo etcdutl snapshot', 'etcdutl'), 'e rest\t', 'e restore'],
];

function valueIn<T extends string>(shell: Shell, value: ByShell<T>): T | undefined {
  return typeof value === 'string' ? value : (value[shell] ?? value.others);
}

let meant: Cluster;
let other: Cluster;

beforeAll(async () => {
  meant = await startCluster({ data: { [MEANT]: '' } });
  other = await startCluster({ data: { [OTHER]: '' } });
});

afterAll(() => Promise.all([meant.stop(), other.stop()]));

for (const shell of SHELLS) {
  if (spawnSync(shell, ['-c', ':']).status !== 0 || (shell === 'bash' && !existsSync(BASH_COMPLETION))) {
    skipped(`Tab in ${shell}`, `needs ${shell === 'bash' ? 'bash-completion' : shell}`);
    continue;
  }
  describe(`Tab in ${shell}`, () => {
    let home: Home;

    beforeAll(() => {
      home = new Home();
      home.write('other', { version: 1, endpoints: other.endpoints });
      home.use('other');
      home.write('pod', { version: 1, 'kube-pod': 'kube-system/etcd-m1' });
      // If these folders exist, fish does not start to read all man pages.
      const generated = ['.local/share', '.cache'].map((folder) => `${folder}/fish/generated_completions`);
      for (const folder of ['bin', '.config/fish', ...generated])
        mkdirSync(join(home.path, folder), { recursive: true });
      writeFileSync(join(home.path, '.zshenv'), 'unsetopt global_rcs\n');
      writeFileSync(join(home.path, 'backup.db'), '');
      for (const tool of ['etcdctl', 'etcdutl'] as const) symlinkSync(subject(tool), join(home.path, 'bin', tool));
      // zsh completes behind `watch` only if its version names procps.
      for (const name of DECOYS)
        writeFileSync(join(home.path, 'bin', name), `#!/bin/sh\necho "${name} $*" >>~/ran; echo procps\n`, {
          mode: 0o755,
        });
    });

    const rows = LINES.flatMap(([definition, typed, completed]) => {
      const expected = valueIn(shell, completed);
      return expected === undefined ? [] : [[expected, valueIn(shell, definition) ?? '', typed] as const];
    });

    it.each(rows)('Tab makes `%s` under `%s`, and starts no decoy', async (expected, definition, typed) => {
      const [file, text] = START_UP[shell];
      writeFileSync(join(home.path, file), ['cd', text, load(shell), definition, ''].join('\n'));
      writeFileSync(join(home.path, 'ran'), '');
      const env = {
        ...home.env,
        PATH: `${home.path}/bin:${process.env.PATH}`,
        MEANT: meant.endpoints.join(),
        ETCDCTL_DIAL_TIMEOUT: '40s',
        TEST_COMPLETION_TIMEOUT_MS: '40000',
        // Without a locale, fish garbles the accent in the folders of the tests.
        LANG: 'C.UTF-8',
      };
      const screen = new Screen([shell, '-i'], env, 250);
      onTestFinished(() => screen.close());
      await screen.shows('ready>');
      await screen.type(`${typed}\x14`, '');
      await expect.poll(() => /«(.*?) *»/.exec(screen.output)?.[1], { timeout: 45_000 }).toBeDefined();
      expect(/«(.*?) *»/.exec(screen.output)?.[1]).toBe(expected);
      // The shells' own completions for these programs may ask for their version or their options.
      const starts = readFileSync(join(home.path, 'ran'), 'utf8').split('\n');
      expect(starts.filter((start) => !/^(\w+ --(version|help)|kubectl completion fish)?$/.test(start))).toEqual([]);
    });
  });
}
