import { basename } from 'node:path';
import { type Scope, splitAssignment, startsUnknown, unknownIn } from '../../../ecosystem/shell/index.ts';

type Field = 'pod' | 'namespace' | 'context' | 'kubeconfig' | 'container';

/** Where `kubectl exec`, `oc exec` or `oc rsh` runs etcdctl. */
export type KubectlExec = { readonly [Name in Field]?: string } & {
  /**
   * The kubectl arguments that a context cannot store: values that only a running shell knows, and unsupported flags
   * such as `--server`.
   */
  readonly unresolved: readonly string[];
};

const fieldOfFlag: ReadonlyMap<string, Field> = new Map([
  ['-n', 'namespace'],
  ['--namespace', 'namespace'],
  ['-c', 'container'],
  ['--container', 'container'],
  ['--context', 'context'],
  ['--kubeconfig', 'kubeconfig'],
]);

/** kubectl's global flags that take no separate value. */
const SWITCHES =
  /^(-v\d+|--insecure-skip-tls-verify|--match-server-version|--disable-compression|--warnings-as-errors)$/;

export const isKubectl = (program: string): boolean => ['kubectl', 'k', 'oc'].includes(program);

/** The arguments of kubectl, as far as the command that it runs in a pod. */
interface KubectlLine {
  /** The verb and its first operands. */
  readonly operands: readonly string[];
  readonly fields: Map<Field, string>;
  readonly unresolved: string[];
  /** The words from the third operand on, or after `--`. For `exec`, that is the command in the pod. */
  readonly command: readonly string[];
}

export function readKubectlLine(args: readonly string[]): KubectlLine {
  const rest = [...args];
  const fields = new Map<Field, string>();
  const operands: string[] = [];
  const unresolved: string[] = [];
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [flag, value] = splitAssignment(word.replace(/^(-[ncs])(?=[^=])/, '$1='));
    const field = fieldOfFlag.get(flag);
    if (field !== undefined) fields.set(field, value ?? rest.shift() ?? '');
    else if (operands.length === 0 && startsUnknown(word)) unresolved.push('flags');
    else if (!word.startsWith('-')) {
      if (operands.length === 2) return { operands, fields, unresolved, command: [word, ...rest] };
      operands.push(word);
    } else if (!/^(-[itqT]+|--stdin|--tty|--quiet)$/.test(flag)) {
      unresolved.push(flag);
      if (value === undefined && !SWITCHES.test(flag)) rest.shift();
    }
  }
  return { operands, fields, unresolved, command: rest };
}

export const entersPod = ({ operands: [verb, pod] }: KubectlLine): boolean =>
  (verb === 'exec' || verb === 'rsh') && pod !== undefined;

/**
 * Returns undefined unless the text runs etcdctl through a local `kubectl`, `k` or `oc`.
 * @param program the wrapper that takes etcdctl away from this machine
 */
export function kubectlExecOf(scope: Scope, program: string | undefined): KubectlExec | undefined {
  if (program === undefined || !isKubectl(program)) return undefined;
  const words = scope.wrappers.flat();
  const line = readKubectlLine(words.slice(words.findIndex((word) => basename(word) === program) + 1));
  if (!entersPod(line)) return undefined;
  const { fields, operands } = line;
  if (scope.kubeconfig && !fields.has('kubeconfig')) fields.set('kubeconfig', scope.kubeconfig);
  fields.set('pod', (operands[1] ?? '').replace(/^pods?\//, ''));
  // Kubernetes' manual recommends k as an alias for kubectl, but only the shell knows which flags that alias adds.
  const unresolved = [...(program === 'k' ? ['command k'] : []), ...line.unresolved];
  for (const [field, value] of fields) {
    if (unknownIn(value) === undefined) continue;
    fields.delete(field);
    unresolved.push(field);
  }
  return { ...Object.fromEntries(fields), unresolved };
}
