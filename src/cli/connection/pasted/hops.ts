/**
 * Decides for each program between the shell and etcdctl where it runs the next program. Only the programs that stay on
 * this machine are listed, so a program or an option that is unknown here never counts as harmless.
 */
import { basename } from 'node:path';
import { hostOf } from '../../../base/etcd/member-urls.ts';
import { splitAssignment, unknownIn, withUnknownAs } from '../../../ecosystem/shell/index.ts';
import { entersPod, isKubectl, readKubectlLine } from './kubectl-exec.ts';

/** A program after which a loopback address may lead to another etcd. */
export type Hop = { readonly program: string } & (
  | { readonly kind: 'host'; readonly host: string }
  /**
   * - `pod`: `kubectl exec`.
   * - `new-pod`: `kubectl run` or `kubectl debug`.
   * - `selector`: an earlier command that is not known to be harmless, such as a login or a switch of cluster.
   * - `unknown`: any other program, such as the tool of a local container.
   */
  | { readonly kind: 'pod' | 'new-pod' | 'selector' | 'unknown' }
);

interface Syntax {
  /** The options that take the next word as their value. */
  readonly valued?: RegExp;
  /** The number of operands before the command. */
  readonly operands?: number;
}

const SHELL: Syntax = { valued: /^-[a-z]*o$/ };

/** The programs that run a command in the network of this machine. */
const LOCAL_PROGRAMS: ReadonlyMap<string, Syntax> = new Map(
  Object.entries<Syntax>({
    sudo: { valued: /^(-[A-Za-z]*[CDgprtTUu]|--(user|group|prompt|chdir))$/ },
    doas: { valued: /^-[uC]$/ },
    su: { valued: /^(-[sgG]|--shell)$/, operands: 1 },
    runuser: { valued: /^(-[ulgGs]|-|--user)$/ },
    env: {},
    command: {},
    exec: { valued: /^-a$/ },
    nohup: {},
    chronic: {},
    setsid: {},
    stdbuf: { valued: /^-[ioe]$/ },
    nice: { valued: /^(-n|--adjustment)$/ },
    ionice: { valued: /^(-[cn]|--class(data)?)$/ },
    chrt: { operands: 1 },
    taskset: { operands: 1 },
    flock: { valued: /^(-[wE]|--(timeout|wait))$/, operands: 1 },
    time: { valued: /^-[fo]$/ },
    timeout: { valued: /^(-[ks]|--(signal|kill-after))$/, operands: 1 },
    watch: { valued: /^(-[a-z]*n|--interval)$/ },
    xargs: { valued: /^(-[0rt]*[adEILnPs]|--(max-(args|procs|chars)|delimiter|arg-file))$/ },
    sshpass: { valued: /^-[pfdP]$/ },
    sh: SHELL,
    bash: SHELL,
    dash: SHELL,
    ksh: SHELL,
    zsh: SHELL,
  }),
);

const SSH: Syntax = { valued: /^-[46AaCfGgKkMNnqsTtVvXxYy]*[BbcDEeFIiJLlmOoPpQRSWw]$/ };

/**
 * @param lines the words before etcdctl, for each nested command line
 * @param engineUrl the daemon that a variable selects for Docker or Podman
 */
export const hopsOf = (lines: readonly (readonly string[])[], engineUrl: string | undefined): Hop[] =>
  lines.flatMap((words) => hopsOfLine(words, engineUrl));

function hopsOfLine(words: readonly string[], engineUrl: string | undefined): Hop[] {
  const [first, ...args] = withoutLocalPrograms(words);
  if (first === undefined) return [];
  const program = withUnknownAs('…', basename(first));
  if (isKubectl(program)) {
    const line = readKubectlLine(args);
    if (entersPod(line)) return [{ program, kind: 'pod' }, ...hopsOfLine(line.command, engineUrl)];
    if (['run', 'debug'].includes(line.operands[0] ?? '')) return [{ program, kind: 'new-pod' }];
  }
  const host = program === 'ssh' ? sshHost(args) : engineHost(program, args, engineUrl);
  const hop: Hop = host && !unknownIn(host) ? { program, kind: 'host', host } : { program, kind: 'unknown' };
  // The syntax of this program is unknown, but a later program may still say where it runs. An `ssh` directly after the
  // name is a subcommand, as in `vagrant ssh`, which may enter a machine whose ports are forwarded to this machine.
  const next = args.findIndex((word, at) => leadsAway(basename(word)) && (word !== 'ssh' || at > 0));
  return [hop, ...(next < 0 ? [] : hopsOfLine(args.slice(next), engineUrl))];
}

const isEngine = (program: string): boolean => /^(docker|podman)(-compose)?$/.test(program);
const leadsAway = (program: string): boolean => ['ssh', 'kubectl', 'oc'].includes(program) || isEngine(program);

/** Removes the leading programs that stay on this machine, with their options. */
export function withoutLocalPrograms(words: readonly string[]): readonly string[] {
  let rest = words;
  for (;;) {
    const syntax = LOCAL_PROGRAMS.get(basename(rest[0] ?? ''));
    if (syntax === undefined) return rest;
    rest = afterOptions(rest.slice(1), syntax);
  }
}

function afterOptions(args: readonly string[], { valued, operands = 0 }: Syntax): readonly string[] {
  let missing = operands;
  for (let at = 0; at < args.length; at++) {
    const word = args[at] ?? '';
    if (valued?.test(word)) at++;
    else if (!/^(-|\w+=)/.test(word) && missing-- === 0) return args.slice(at);
  }
  return [];
}

function sshHost(args: readonly string[]): string | undefined {
  const end = args.indexOf('--');
  const [destination] = afterOptions(end < 0 ? args : args.slice(0, end), SSH);
  if (destination === undefined || LOCAL_PROGRAMS.has(destination)) return undefined;
  return destination.startsWith('ssh://') ? hostOfUrl(destination) : destination.replace(/^.*@/, '');
}

/** A context or a connection of Docker or Podman is only a name, and often stands for a daemon on this machine. */
function engineHost(program: string, args: readonly string[], engineUrl: string | undefined): string | undefined {
  if (!isEngine(program)) return undefined;
  const end = args.findIndex((word) => word === 'exec' || word === 'run');
  const urls = args.slice(0, end < 0 ? undefined : end).flatMap((word, at) => {
    const [flag, value] = splitAssignment(word.replace(/^-H(?=[^=])/, '-H='));
    return ['-H', '--host', '--url'].includes(flag) ? (value ?? args[at + 1] ?? []) : [];
  });
  const url = urls.at(-1) ?? engineUrl;
  return url === undefined || /^(unix|npipe|fd):|^\//.test(url) ? undefined : hostOfUrl(url);
}

const hostOfUrl = (url: string): string => hostOf(url.replace(/^(\w+:\/\/)?([^/]*@)?([^/]*).*$/s, 'http://$3'));
