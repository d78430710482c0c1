import { basename } from 'node:path';
import { splitAssignment } from './builtins.ts';
import type { Scope } from './scope.ts';
import { refusal, requireKnown, startsUnknown } from './unknown.ts';

/** One invocation of etcdctl in the pasted text. */
export interface Call {
  readonly args: readonly string[];
  readonly scope: Scope;
  /** The names of the other programs that the text runs before the call, in order. */
  readonly earlier: readonly string[];
}

/** Shell text that a program passes to another shell. */
interface Script {
  readonly text: string;
  readonly scope: Scope;
}

const localWrappers = new Set(
  'sudo doas su env command exec nohup nice time timeout watch xargs sh bash zsh'.split(' '),
);
const remoteWrappers = new Set('kubectl oc k3s microk8s minikube docker podman nerdctl crictl ssh'.split(' '));

const isEtcdctl = (word: string): boolean => /^([^=]*\/)?etcdctl([-_]?v?[\d.]+|\.exe)?$/.test(word);
const isScript = (word: string): boolean => /(^|[\s/;&])etcdctl\s|\setcdctl$/.test(word);
const isConnectionPart = (word: string): boolean =>
  /(^|\s)--(endpoints|cacert|cert|key)\b(?!-)|ETCDCTL_[A-Z]/.test(word);

/** Returns the first wrapper program that is known to run etcdctl on another machine or in a container. */
export const remoteWrapper = ({ wrappers }: Scope): string | undefined =>
  wrappers
    .flat()
    .map((word) => basename(word))
    .find((name) => remoteWrappers.has(name));

/**
 * Finds etcdctl in a command line, also after programs such as `sudo`, `kubectl exec` and `sh -c`.
 * @param scope is updated to the environment in which etcdctl runs
 * @throws {CliError} if the command does not run etcdctl, but may contain connection settings
 */
export function findEtcdctl(words: readonly string[], scope: Scope): Omit<Call, 'earlier'> | Script | undefined {
  const program = basename(words[0] ?? '');
  requireKnown(program, 'the name of a command');
  if (words[0]?.trimStart().startsWith('-')) {
    throw refusal('a line starts with a flag', 'end the line before it with a backslash');
  }
  const at = etcdctlIndex(words);
  const hasConnection = program !== 'curl' && words.some(isConnectionPart);
  if (at < 0 && hasConnection) throw refusal('the text passes connection settings to a command other than etcdctl');
  const isWrapper = localWrappers.has(program) || remoteWrappers.has(program);
  if (at < 0 || (at > 0 && !isWrapper && !hasConnection) || (program === 'command' && words[1] === '-v'))
    return undefined;

  const wrapper = words.slice(0, at);
  const [command = '', ...args] = words.slice(at);
  enterWrapper(wrapper, scope);
  // ssh and watch join their arguments and pass them to a shell.
  if (wrapper.some((word) => ['ssh', 'watch'].includes(basename(word)))) {
    return { text: [command, ...args].join(' '), scope: scope.child() };
  }
  if (isEtcdctl(command) && (at === 0 || !isScript(command))) return { args, scope };
  scope.args = args.slice(1);
  return { text: command, scope: scope.child() };
}

/**
 * Finds the word that starts etcdctl. The word `etcdctl` may also be an argument of the wrapper, because OpenShift has
 * a container with that name.
 */
function etcdctlIndex(words: readonly string[]): number {
  const found = words.flatMap((word, index) => (isEtcdctl(word) || isScript(word) ? [index] : []));
  return found.find((index) => !['-c', '--container', '--name'].includes(words[index - 1] ?? '')) ?? found.at(-1) ?? -1;
}

function enterWrapper(words: readonly string[], scope: Scope): void {
  if (words.length > 0) scope.wrappers = [...scope.wrappers, words];
  let program = '';
  for (const [index, word] of words.entries()) {
    if ((localWrappers.has(basename(word)) && word !== 'exec') || remoteWrappers.has(basename(word))) {
      program = basename(word);
      const kubeconfig = scope.variables.get('KUBECONFIG');
      if (remoteWrappers.has(program) && kubeconfig?.isExported) scope.kubeconfig = kubeconfig.values[0];
      const keepsVariables = ['-E', '--preserve-env'].includes(words[index + 1] ?? '');
      if (remoteWrappers.has(program) || (/^(sudo|doas|su)$/.test(program) && !keepsVariables))
        scope.clearEnvironment();
    }
    // A word with an unknown value is refused, because it could expand to an ETCDCTL_* assignment. It is allowed after
    // kubectl, oc and ssh, which take no assignments, so there it must be a pod or a host.
    if (startsUnknown(word) && !/^(kubectl|oc|ssh)$/.test(program)) requireKnown(word, 'the environment of etcdctl');
    const [name, value] = splitAssignment(word.replace(/^(--env=|-e=?)/, ''));
    if (program === 'env' && word === '-i') scope.clearEnvironment();
    else if (name === '--env-file' || (program === 'env' && /^--?\w/.test(name))) {
      throw refusal(`the option ${name} of ${program} is not supported`);
    } else if (value !== undefined) scope.set(name, [value], true);
  }
}
