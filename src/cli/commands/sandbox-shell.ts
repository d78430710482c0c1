/**
 * The interactive shell of `sandbox`. It reads the user's start-up files, and then sets aside whatever would lead the
 * word `etcdctl` elsewhere. Otherwise the prompt could say "sandbox" while an alias from ~/.bashrc reaches a real cluster.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { attempt, isPowerShell, printable, shellQuote } from '../../base/index.ts';
import type { RunningSandbox } from '../../embed/sandbox/index.ts';
import { chooseContext } from '../connection/index.ts';
import type { Io } from '../io/io.ts';

export interface Shell {
  readonly command: readonly string[];
  /** Variables in addition to those of the sandbox. */
  readonly env: Readonly<Record<string, string>>;
  /** The lines of the banner that say what `etcdctl` means in this shell. The start-up file adds to them. */
  readonly banner: readonly string[];
  /** Removes the start-up file. */
  remove(): void;
}

interface StartUp {
  readonly name: string;
  readonly text: string;
  /** Returns the arguments or variables that make the shell read the start-up file. */
  use(file: string, directory: string): { readonly args?: readonly string[]; readonly env?: Shell['env'] };
}

const MARK_PROMPT = `case $PS1 in *'(sandbox) '*) ;; *) PS1="(sandbox) $PS1" ;; esac`;

const restore = (name: string, value: string | undefined): string =>
  value === undefined ? `unset ${name}` : `export ${name}=${shellQuote(value)}`;

const SET_ASIDE = 'Set aside in this shell:';

/**
 * Defines a function that makes the word `etcdctl` run our program. bash and zsh call it before each prompt, because
 * the user may read the start-up files again. The word is quoted, so that no alias replaces it.
 */
const COMMAND_FUNCTION = `__sandbox_aside() { printf '  ${SET_ASIDE} %s\\n' "$1" >&2; }
__sandbox_command() {
  if unalias 'etcdctl' 2>/dev/null; then __sandbox_aside 'your alias etcdctl'; fi
  if [ "$(command -v 'etcdctl')" = 'etcdctl' ]; then
    if unset -f 'etcdctl'; then __sandbox_aside 'your function etcdctl'; else exit 1; fi
  fi
  [ -n "\${SANDBOX_ETCD_TOOLS-}" ] || return 0
  __sandbox_found=$(command -v 'etcdctl') || :
  [ "$__sandbox_found" != "$SANDBOX_ETCD_TOOLS/etcdctl" ] || return 0
  [ -z "$__sandbox_found" ] || [ "$__sandbox_found" -ef "$SANDBOX_ETCD_PROGRAM" ] || __sandbox_aside "the program $__sandbox_found"
  PATH=$SANDBOX_ETCD_TOOLS:$PATH
}`;

/** The variables that select a cluster or credentials. Only their names are shown, because a value may be a password. */
const connectionVariables = ({ env }: RunningSandbox): string[] =>
  Object.keys(env).filter((name) => name.startsWith('ETCDCTL_') && name !== 'ETCDCTL_API');

/** Returns the script that runs after the user's start-up files. */
function takeOver(sandbox: RunningSandbox, env: Io['env']): string {
  const notes = connectionVariables(sandbox)
    .filter((name) => !env[name]) // The banner has named the inherited variables.
    .map(
      (name) =>
        `case \${${name}-} in ''|${shellQuote(sandbox.env[name] ?? '')}) ;; *) __sandbox_aside 'the variable ${name}' ;; esac`,
    );
  // Our folder leaves the front of PATH for a moment, so that the function finds and names the program behind it.
  return `${COMMAND_FUNCTION}
${notes.join('\n')}
. ${shellQuote(resolve(sandbox.envFile))}
export SANDBOX_ETCD_SHELL=1
PATH=\${PATH#"\${SANDBOX_ETCD_TOOLS-}":}
__sandbox_command
`;
}

/**
 * Prompt themes reset the prompt before each command. The `(sandbox)` prefix is therefore added by a hook that runs
 * last.
 */
const bash = (runTakeOver: string): StartUp => ({
  name: 'bashrc',
  text: `[ -f ~/.bashrc ] && . ~/.bashrc
${runTakeOver}
__sandbox_prompt() { local code=$?; __sandbox_command; ${MARK_PROMPT}; return $code; }
PROMPT_COMMAND=\${PROMPT_COMMAND-}$'\\n'__sandbox_prompt
`,
  use: (file) => ({ args: ['--rcfile', file] }),
});

/**
 * Restores ZDOTDIR so that zsh finds the user's other start-up files. The first precmd hook runs after all of those
 * files.
 */
const zsh = (runTakeOver: string, env: Io['env']): StartUp => ({
  name: '.zshenv',
  text: `${restore('ZDOTDIR', env['ZDOTDIR'])}
[ -f "\${ZDOTDIR:-$HOME}/.zshenv" ] && . "\${ZDOTDIR:-$HOME}/.zshenv"
__sandbox_prompt() { __sandbox_command; ${MARK_PROMPT} }
__sandbox_start() {
  ${runTakeOver}
  precmd_functions=(\${precmd_functions:#__sandbox_start} __sandbox_prompt)
  __sandbox_prompt
}
precmd_functions+=(__sandbox_start)
`,
  use: (_file, directory) => ({ env: { ZDOTDIR: directory } }),
});

const posix = (runTakeOver: string, env: Io['env']): StartUp => ({
  name: 'shrc',
  text: `${restore('ENV', env['ENV'])}
[ -f "\${ENV-}" ] && . "$ENV"
${runTakeOver}
${MARK_PROMPT}
`,
  use: (file) => ({ env: { ENV: file } }),
});

const korn =
  (defaultFile: string) =>
  (runTakeOver: string, env: Io['env']): StartUp =>
    posix(runTakeOver, { ENV: join(env['HOME'] ?? '/', defaultFile), ...env });

const startUps = new Map([
  ['bash', bash],
  ['zsh', zsh],
  ['sh', posix],
  ['ash', posix],
  ['dash', posix],
  ['ksh', korn('.kshrc')],
  ['mksh', korn('.mkshrc')],
]);

/** The flags with which a shell reads no start-up files, for the shells that cannot run our start-up file. */
const WITHOUT_START_UP = new Map([
  ['bash', '--norc'],
  ['zsh', '-f'],
  ['fish', '--no-config'],
  ['csh', '-f'],
  ['tcsh', '-f'],
  ['nu', '--no-config-file'],
  ['powershell', '-NoProfile'],
  ['pwsh', '-NoProfile'],
]);

const PROMISE = 'This is a new shell, in which etcdctl uses the sandbox.';

/** Prepares the user's shell. bash, zsh, ksh and sh get a prompt that begins with `(sandbox)`. */
export function prepareShell(env: Io['env'], sandbox: RunningSandbox): Shell {
  const program = env['SHELL'] || (isPowerShell() ? 'powershell' : '/bin/sh');
  // The shell is still useful if the temporary directory is not writable.
  const shell = attempt(() => withStartUp(program, env, sandbox)) ?? withoutStartUp(program);
  const context = attempt(() => chooseContext(env, new Map()));
  const inherited = [
    ...connectionVariables(sandbox).flatMap((name) => (env[name] ? `the variable ${name}` : [])),
    ...(context ? [`the context ${printable(context)}`] : []),
  ];
  return {
    ...shell,
    env: { ...shell.env, SANDBOX_ETCD_SHELL: '1' },
    banner: [
      ...shell.banner,
      'Type exit to leave the shell and stop the cluster.',
      ...inherited.map((what) => `${SET_ASIDE} ${what}`),
    ],
  };
}

function withStartUp(program: string, env: Io['env'], sandbox: RunningSandbox): Shell | undefined {
  const startUpOf = startUps.get(basename(program, '.exe'));
  if (startUpOf === undefined) return undefined;
  const directory = mkdtempSync(resolve(tmpdir(), 'etcdctl-shell-'));
  const script = join(directory, 'take-over');
  writeFileSync(script, takeOver(sandbox, env), { mode: 0o600 });
  const startUp = startUpOf(`. ${shellQuote(script)}`, env);
  const file = join(directory, startUp.name);
  writeFileSync(file, startUp.text);
  const { args = [], env: more = {} } = startUp.use(file, directory);
  return {
    command: [program, ...args],
    env: more,
    banner: [PROMISE],
    remove: () => rmSync(directory, { recursive: true, force: true }),
  };
}

function withoutStartUp(program: string): Shell {
  const flag = WITHOUT_START_UP.get(basename(program, '.exe'));
  const banner =
    flag === undefined
      ? [
          "This is a new shell, with etcdctl's variables set for the sandbox.",
          'Warning: an alias from its start-up files may still reach another cluster.',
        ]
      : [PROMISE, `${SET_ASIDE} your start-up files`];
  return { command: [program, flag ?? []].flat(), env: {}, banner, remove: () => undefined };
}
