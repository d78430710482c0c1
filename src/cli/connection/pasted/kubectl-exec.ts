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

/** Returns undefined unless the text runs etcdctl through a local `kubectl`, `k` or `oc`. */
export function kubectlExecOf(scope: Scope, program: string | undefined): KubectlExec | undefined {
  if (program !== 'kubectl' && program !== 'k' && program !== 'oc') return undefined;
  const rest = scope.wrapper.slice(scope.wrapper.findIndex((word) => basename(word) === program) + 1);
  const fields = new Map<Field, string>();
  if (scope.kubeconfig) fields.set('kubeconfig', scope.kubeconfig);
  const operands: string[] = [];
  // Kubernetes' manual recommends k as an alias for kubectl, but only the shell knows which flags that alias adds.
  const unresolved = program === 'k' ? ['command k'] : [];
  for (let word = rest.shift(); word !== undefined && word !== '--' && operands.length < 3; word = rest.shift()) {
    const [flag, value] = splitAssignment(word.replace(/^(-[ncs])(?=[^=])/, '$1='));
    const field = fieldOfFlag.get(flag);
    if (field !== undefined) fields.set(field, value ?? rest.shift() ?? '');
    else if (operands.length === 0 && startsUnknown(word)) unresolved.push('flags');
    else if (!word.startsWith('-')) operands.push(word);
    else if (!/^(-[itqT]+|--stdin|--tty|--quiet)$/.test(flag)) {
      unresolved.push(flag);
      if (value === undefined && !SWITCHES.test(flag)) rest.shift();
    }
  }
  const [verb, pod] = operands;
  if ((verb !== 'exec' && verb !== 'rsh') || pod === undefined) return undefined;
  fields.set('pod', pod.replace(/^pods?\//, ''));
  for (const [field, value] of fields) {
    if (unknownIn(value) === undefined) continue;
    fields.delete(field);
    unresolved.push(field);
  }
  return { ...Object.fromEntries(fields), unresolved };
}
