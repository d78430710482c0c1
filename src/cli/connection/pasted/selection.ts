/** Finds out how the commands before a `kubectl exec` change the cluster that kubectl uses. */
import { basename } from 'node:path';
import { type Call, type OtherCommand, withUnknownAs } from '../../../ecosystem/shell/index.ts';
import { type Hop, withoutLocalPrograms } from './hops.ts';
import { isKubectl, type KubectlExec, readKubectlLine } from './kubectl-exec.ts';

interface Selection {
  /** The context that the text makes current. It may hold a value that only a running shell knows. */
  readonly context?: string;
  /** The commands that may have changed the selection since then. */
  readonly hops: readonly Hop[];
}

const HARMLESS_PROGRAMS = new Set(
  ': [ test true false return exit trap shopt unalias type which printf clear sleep date hostname mkdir rm logger'.split(
    ' ',
  ),
);
const HARMLESS_VERBS =
  /^(get|describe|wait|logs|exec|cp|version|cluster-info|config (view|current-context|get-contexts))( |$)/;

/** `command -v kubectl` does not run the program that it names. */
const isLookup = ({ words: [program, option] }: OtherCommand): boolean => program === 'command' && option === '-v';

export function selectionBefore({ earlier, scope }: Call, exec: KubectlExec): Selection {
  if (exec.context !== undefined && exec.namespace !== undefined) return { hops: [] };
  let selection: Selection = { hops: [] };
  for (const command of earlier) {
    if (isLookup(command)) continue;
    const { program, operation, context, kubeconfig } = readCommand(command);
    if (context !== undefined && exec.context !== undefined) continue;
    const isCertain = command.scope.branches.every((branch) => scope.branches.includes(branch));
    if (context !== undefined && context !== '-' && isCertain && kubeconfig === exec.kubeconfig) {
      selection = { context, hops: [] };
      continue;
    }
    // A pipeline or a substitution nearly always computes a value, such as the name of the pod.
    const isHarmless = command.isInSubshell || HARMLESS_PROGRAMS.has(program) || HARMLESS_VERBS.test(operation);
    if (context !== undefined || !isHarmless)
      selection = { ...selection, hops: [...selection.hops, { program, kind: 'selector' }] };
  }
  return selection;
}

interface Command {
  readonly program: string;
  /** For kubectl, the verb and its operand. */
  readonly operation: string;
  /** The context that the command makes current. `-` stands for the previous context. */
  readonly context: string | undefined;
  readonly kubeconfig: string | undefined;
}

function readCommand({ words, scope }: OtherCommand): Command {
  const [first = '', ...args] = withoutLocalPrograms(words);
  const program = withUnknownAs('…', basename(first));
  const kubeconfig = scope.exported('KUBECONFIG');
  if (!isKubectl(program)) {
    const isSwitch = program === 'kubectx' && args.length === 1 && !/^-.|=/.test(args[0] ?? '');
    return { program, operation: '', context: isSwitch ? args[0] : undefined, kubeconfig };
  }
  const { operands, fields, command } = readKubectlLine(args);
  const operation = operands.join(' ');
  const byPlugin = operands[0] === 'ctx' ? operands[1] : undefined;
  const context = /^config use(-context)?$/.test(operation) ? command[0] : byPlugin;
  return { program, operation, context, kubeconfig: fields.get('kubeconfig') ?? kubeconfig };
}
