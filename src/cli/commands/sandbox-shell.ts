/**
 * The interactive shell of `sandbox`. It reads no start-up file except ours. A start-up file is a program, which may
 * define an alias for a real cluster, replace the shell or attach to tmux, and nothing can undo all of that.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
// oxlint-disable-next-line no-restricted-imports -- the shell's start-up files are tiny
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { attempt, type Detail, isPowerShell, isPresent, printable, shellQuote, warning } from '../../base/index.ts';
import type { RunningSandbox } from '../../embed/sandbox/index.ts';
import { chooseContext } from '../connection/index.ts';
import type { Io } from '../io/io.ts';
import { completionScripts } from './completion/scripts.ts';

export interface Shell {
  readonly command: readonly string[];
  /** Variables in addition to those of the sandbox. Undefined removes a variable. */
  readonly env: Io['env'];
  /** The lines of the banner that say what `etcdctl` means in this shell. */
  readonly banner: readonly Detail[];
  /** Removes the start-up file. */
  remove(): void;
}

/** The flags with which a shell reads neither the user's nor the system's start-up files. sh reads only the file in ENV. */
const WITHOUT_START_UP = new Map([
  ['bash', ['--norc']],
  ['fish', ['--no-config']],
  ['nu', ['--no-config-file']],
  ...['zsh', 'csh', 'tcsh'].map((name): [string, string[]] => [name, ['-f']]),
  ...['powershell', 'pwsh'].map((name): [string, string[]] => [name, ['-NoProfile']]),
  ...['sh', 'ash', 'dash', 'ksh', 'mksh'].map((name): [string, string[]] => [name, []]),
]);

/** These variables would bring the user's code into the shell. */
const USER_CODE = /^(BASH_FUNC_etcd[cu]tl\W*|PROMPT_COMMAND|PROMPT|PS[01])$/;

/** Each of these variables can lead etcdctl to another cluster. */
const TARGETS = ['ENDPOINTS', 'ONLY_ENDPOINTS', 'CONTEXT', 'LOCAL', 'KUBE_POD', 'DISCOVERY_SRV'].map(
  (name) => `ETCDCTL_${name}`,
);

/** The prompt itself makes the check, so it cannot say `(sandbox)` after the user has replaced a hook. */
const promptScript = ({ env }: RunningSandbox): string => `__sandbox_mark() {
  set -- "$(command -v 'etcdctl')"
  if [ "$1" != "\${SANDBOX_ETCD_TOOLS-}/etcdctl" ] && ! { [ "$1" != etcdctl ] && [ "$1" -ef "\${SANDBOX_ETCD_PROGRAM-}" ]; } ||
    [ "${TARGETS.map((name) => `\${${name}-}`).join()}" != ${shellQuote(TARGETS.map((name) => env[name]).join())} ]
  then echo '(Warning: etcdctl may reach another cluster)'
  else echo '(sandbox)'
  fi
}
__sandbox_prompt() { case $PS1 in *__sandbox_mark*) ;; *) PS1='$(__sandbox_mark) '$PS1 ;; esac; }
PS1='$ '
__sandbox_prompt
`;

const completion = (shell: 'bash' | 'zsh'): string => ['etcdctl', 'etcdutl'].map(completionScripts[shell]).join('');

/**
 * Returns the shell's own part of our start-up file, and what makes the shell read that file. The hook brings the mark
 * back into a new prompt. It is set in two places, because a file that the user reads later often replaces one of them.
 */
function startUpOf(
  name: string,
  file: string,
  { ZDOTDIR }: Io['env'],
): { text: string; args: string[]; env: Io['env'] } {
  // With --rcfile, Debian's bash would also read /etc/bash.bashrc.
  if (name === 'bash') {
    const text = `${completion(name)}unset PROMPT_COMMAND; PROMPT_COMMAND=(__sandbox_prompt __sandbox_prompt)\n`;
    return { text, args: ['--norc'], env: { PROMPT_COMMAND: `. ${shellQuote(file)}` } };
  }
  if (name !== 'zsh') return { text: '', args: [], env: { ENV: file } };
  const text = `setopt prompt_subst; precmd() { __sandbox_prompt; }; precmd_functions=(__sandbox_prompt)
${ZDOTDIR === undefined ? 'unset ZDOTDIR' : `ZDOTDIR=${shellQuote(ZDOTDIR)}`}
autoload -Uz compinit && compinit -i -D
${completion(name)}`;
  return { text, args: ['--no-globalrcs'], env: { ZDOTDIR: resolve(file, '..') } };
}

const PROBE_TIMEOUT_MS = 10_000;

/**
 * zsh always reads the system's zshenv. If that file sets ZDOTDIR, zsh reads the user's .zshrc instead of ours. The file may
 * do so only in an interactive shell, or only if start-up files are on. Trying both at once would run the user's .zshrc.
 */
const keepsZdotdir = (program: string, env: Io['env']): boolean =>
  [['-f', '-i', '+m'], ['--no-globalrcs']].every((flags) => {
    const options = { env, encoding: 'utf8', timeout: PROBE_TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    const { pid, stdout } = spawnSync(program, [...flags, '-c', 'print -r -- "<$ZDOTDIR>"'], options);
    // If the shell cannot be started, its real start reports that.
    return !pid || stdout.includes(`<${env['ZDOTDIR']}>`);
  });

const DEFAULT_SHELL = '/bin/sh';

/** An image that holds only our executable has no shell. */
export const hasShell = (env: Io['env']): boolean =>
  Boolean(env['SHELL']) || isPowerShell() || isPresent(DEFAULT_SHELL);

export function prepareShell(env: Io['env'], sandbox: RunningSandbox): Shell {
  const program = env['SHELL'] || (isPowerShell() ? 'powershell' : DEFAULT_SHELL);
  const name = basename(program, '.exe');
  const flags = WITHOUT_START_UP.get(name);
  const takesOurFile = name === 'bash' || name === 'zsh' || flags?.length === 0;
  // The shell is still useful if the temporary directory is not writable.
  const shell =
    (takesOurFile && attempt(() => withOurFile(program, name, env, sandbox))) || withoutFile(program, flags);
  const context = attempt(() => chooseContext(env, new Map()));
  // Only the names of variables are shown, because a value may be a password.
  const variables = Object.keys(sandbox.env).filter((each) => /^ETCDCTL_(?!API)/.test(each) && env[each]);
  const setAside = [
    ...(flags ? ['your start-up files, with their aliases'] : []),
    ...variables.map((each) => `the variable ${each}`),
    ...(context ? [`the context ${printable(context)}`] : []),
  ];
  const removed = Object.keys(env)
    .filter((each) => USER_CODE.test(each))
    .map((each) => [each, undefined] as const);
  return {
    ...shell,
    // Without the user's settings, bash would cut the user's history down to 500 lines.
    env: { ...Object.fromEntries(removed), ENV: '', HISTFILE: '', ...shell.env, SANDBOX_ETCD_SHELL: '1' },
    banner: [
      ...shell.banner,
      'Type exit to leave the shell and stop the cluster.',
      ...setAside.map((what) => `Set aside in this shell: ${what}`),
    ],
  };
}

function withOurFile(program: string, name: string, env: Io['env'], sandbox: RunningSandbox): Shell {
  const directory = mkdtempSync(resolve(tmpdir(), 'etcdctl-shell-'));
  const file = join(directory, `.${name}rc`);
  const startUp = startUpOf(name, file, env);
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  if (name === 'zsh' && !keepsZdotdir(program, { ...env, ...startUp.env })) {
    const plain = withoutFile(program, WITHOUT_START_UP.get(name));
    const problem = warning`the system's zshenv seems to set ZDOTDIR, so the prompt cannot show where etcdctl leads.`;
    return { ...plain, banner: [...plain.banner, problem], remove };
  }
  writeFileSync(file, promptScript(sandbox) + startUp.text);
  return {
    command: [program, ...startUp.args],
    env: startUp.env,
    banner: ['This is a new shell. etcdctl uses the sandbox while the prompt says so.'],
    remove,
  };
}

function withoutFile(program: string, flags: readonly string[] | undefined): Shell {
  const banner = flags
    ? ['This is a new shell, in which etcdctl uses the sandbox.']
    : [
        "This is a new shell, with etcdctl's variables set for the sandbox.",
        warning`an alias from its start-up files may still reach another cluster.`,
      ];
  return { command: [program, ...(flags ?? [])], env: {}, banner, remove: () => undefined };
}
