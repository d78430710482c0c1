/** A user whose start-up file leads etcdctl to a real cluster follows README, in a real shell on a terminal. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findRelease } from '../../../support/servers/binaries.ts';
import { byDepth } from '../../../support/depth.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { Home } from '../../../support/home.ts';
import { shellQuote } from '../../../support/processes/run.ts';
import { Screen } from '../../../support/processes/screen.ts';
import { needs, skipped } from '../../../support/skipped.ts';
import { quickSubject } from '../../../support/processes/subject.ts';
import { ALIASES, put, SHELLS } from '../aliases/desk.ts';

const readme = readFileSync('README.md', 'utf8');
const START = /`((?:command )?etcdctl sandbox)`/.exec(readme)![1]!;
/** The commands that write, delete and restore keys, each with the first line of its output. */
const EXAMPLE = [...readme.matchAll(/^\$ (etcdctl (?:put|del|history|rollback) .*)\n(.*)/gm)];

const release = findRelease('3.3');
const program = quickSubject('etcdctl');
let real: EtcdCluster;

const revision = async () =>
  (await real.gateway.call<{ header: { revision: string } }>('kv/range', { key: 'AA==' })).header.revision;

function flags(): string {
  const { caFile, client } = real.credentials!;
  return `--key=${shellQuote(client.key)} --cert=${shellQuote(client.cert)} --cacert=${shellQuote(caFile)} --endpoints=https://${real.endpoints[0]}`;
}

const FILES = 'your start-up files';

/** Habits that would undo any hook of ours. The first shell of a test skips them, so that the test can type into it. */
const HABITS = {
  'replaces the shell': '[ -n "$REPLACED" ] || REPLACED=1 exec "$SHELL"',
  'attaches to tmux': '[ -n "$TMUX" ] || exec tmux -S ~/socket new-session -A',
  "resets the prompt's hooks": 'PROMPT_COMMAND=true; precmd_functions=()',
};

/** Each start-up file, with what the banner must say about it. */
const START_UPS = {
  'an alias with a semicolon': [() => `alias etcdctl="${ALIASES.semicolon} ${flags()}"`, FILES],
  'an alias for kubectl exec': [() => `alias etcdctl="${ALIASES.exec} ${flags()}"`, FILES],
  'a function': [() => `etcdctl() { command etcdctl ${flags()} "$@"; }; export -f etcdctl >/dev/null 2>&1`, FILES],
  'a wrapper on PATH': [() => 'PATH=$HOME/wrapper:$PATH', FILES],
  variables: [
    () =>
      `export ${flags()
        .replace('endpoints', 'only_endpoints')
        .replaceAll(/--(\w+)=/g, (_, name) => `ETCDCTL_${name.toUpperCase()}=`)}`,
    'the variable ETCDCTL_ONLY_ENDPOINTS',
  ],
  'a context': [
    () => `{ etcdctl context add prod ${flags()}; etcdctl context use prod; } >/dev/null 2>&1`,
    'the context prod',
  ],
} as const;

async function openShell(shell: keyof typeof SHELLS, startUp: string) {
  const home = new Home();
  for (const folder of ['bin', 'wrapper']) mkdirSync(`${home.path}/${folder}`);
  symlinkSync(program, `${home.path}/bin/etcdctl`);
  symlinkSync(resolve('test/integration/cli/aliases/kubectl.sh'), `${home.path}/bin/kubectl`);
  writeFileSync(`${home.path}/wrapper/etcdctl`, `#!/bin/sh\nexec ${shellQuote(program)} ${flags()} "$@"\n`, {
    mode: 0o755,
  });
  // A shell that loses its terminal would write its history into the home directory while that is being removed.
  writeFileSync(`${home.path}/.${shell}rc`, `PS1='ready> '\nunset HISTFILE\n${startUp}\n`);
  // The project's own start script, but without its build, which would replace the files that other tests run.
  const { start } = JSON.parse(readFileSync('package.json', 'utf8')).scripts;
  writeFileSync(`${home.path}/package.json`, JSON.stringify({ scripts: { start, build: 'true' } }));
  symlinkSync(resolve('dist'), `${home.path}/dist`);
  const env = {
    ...home.env,
    SHELL: SHELLS[shell],
    PATH: `${home.path}/bin:${process.env['PATH']}`,
    // The pod has Go's etcdctl.
    POD: home.path,
    POD_PATH: `${resolve(release!.etcdctl, '..')}:${process.env['PATH']}`,
    ETCDCTL_API: '3',
    ETCDCTL_COMMAND_TIMEOUT: '30s',
    npm_config_update_notifier: 'false',
  };
  const screen = new Screen([SHELLS[shell], '-i'], env, 200, 60);
  onTestFinished(() => screen.close());
  await screen.shows('ready>');
  /** Types a line, and returns the screen at the next prompt or question. */
  const enter = async (line: string): Promise<string> => {
    screen.terminal.clear();
    await screen.type(`${line}\n`, '');
    await expect
      .poll(() => screen.text, { timeout: 170_000, interval: 50 })
      .toMatch(/\n.*(ready>|\(sandbox\) \$|\[y\/N\])\s*$/);
    return screen.text;
  };
  return enter;
}

if (release === undefined) skipped('README under an alias', 'needs a real etcd 3.3');
else
  describe('README under an alias', () => {
    needs("util-linux's script");
    beforeAll(async () => {
      real = await startCluster({ release, transport: 'mtls' });
      await put(real, '/app/orders', 'precious');
    });
    afterAll(() => real.stop());

    for (const shell of byDepth<(keyof typeof SHELLS)[]>({ gate: ['bash'], full: ['bash', 'zsh'] })) {
      if (spawnSync(SHELLS[shell], ['-c', 'true']).status !== 0) {
        skipped(`README in ${shell}`, `needs ${shell}`);
        continue;
      }

      const aliases = ['an alias with a semicolon', 'an alias for kubectl exec'] as const;
      const withHabits = aliases.flatMap((alias) =>
        Object.entries(HABITS).map(([habit, line]) => {
          const startUp = () => `${START_UPS[alias][0]()}\nif [ -n "$STARTED" ]; then ${line}; fi; export STARTED=1`;
          return [`${alias} in a file that ${habit}`, [startUp, FILES]] as const;
        }),
      );

      it.each([...Object.entries(START_UPS), ...withHabits])(
        `in ${shell} with %s, the example changes only the sandbox`,
        async (_, [startUp, named]) => {
          const before = await revision();
          const enter = await openShell(shell, startUp());
          expect(await enter('etcdctl get /app/orders')).toContain('precious');
          expect(await enter(START)).toMatch(new RegExp(`Set aside in this shell: .*${named}`));
          expect(EXAMPLE.length).toBeGreaterThan(2);
          for (const [, line, output] of EXAMPLE) expect(await enter(line!)).toContain(`\n${output}\n`);
          await enter('exit');
          expect(await revision()).toBe(before);
        },
      );

      it(`in the sandbox's ${shell}, an alias of another name and a wrapper script cannot change the real cluster unasked`, async () => {
        const before = await revision();
        const enter = await openShell(
          shell,
          `alias e="etcdctl ${flags()}" etcdctl="etcdctl ${flags()}"; ${HABITS["resets the prompt's hooks"]}`,
        );
        await enter('etcdctl sandbox');
        expect(await enter(`. ~/.${shell}rc`)).toContain('\n(Warning: etcdctl may reach another cluster) ready>');
        for (const command of ['e', '~/wrapper/etcdctl']) {
          expect(await enter(`${command} del /app/ --prefix`)).toContain('which is not the sandbox. Go on?');
          expect(await enter('n')).toContain('nothing was done');
        }
        expect(await enter('echo 1 | e put a')).toContain('nothing was done');
        await enter('exit');
        expect(await revision()).toBe(before);
      });

      it.each(aliases.slice(0, byDepth({ gate: 1, full: 2 })))(
        `in ${shell} with variables and %s, npm start leaves the real cluster alone`,
        async (name) => {
          const before = await revision();
          const enter = await openShell(shell, `${START_UPS.variables[0]()}\n${START_UPS[name][0]()}`);
          expect(await enter('cd && npm start')).toContain('The tour is over');
          expect(await revision()).toBe(before);
        },
      );
    }
  });
