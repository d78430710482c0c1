/** Judges the commands that run before etcdctl. Each command is known to be harmless, or it is a doubt. */
import { basename } from 'node:path';
import { type Call, type OtherCommand, withUnknownAs } from '../../../ecosystem/shell/index.ts';
import { type Hop, withoutLocalPrograms } from './hops.ts';
import { isKubectl, type KubectlExec, readKubectlLine } from './kubectl-exec.ts';

interface Selection {
  /** The context that the text makes current. It may hold a value that only a running shell knows. */
  readonly context?: string;
  /** The commands that may lead to another machine, cluster or namespace. */
  readonly hops: readonly Hop[];
}

const HARMLESS_PROGRAMS = new Set(
  ': [ test true false return exit trap shopt unalias type which whereis hash complete ls printf clear sleep date hostname mkdir rm logger'.split(
    ' ',
  ),
);
/** These programs are harmless only without `kubectl exec`, because they may replace a kubeconfig. */
const FILE_PROGRAMS = /^(chmod|cp|mv|ln|install|tar|scp)$/;
const HARMLESS_VERBS =
  /^(get|describe|wait|logs|cp|version|cluster-info|config (view|current-context|get-contexts))( |$)/;
/** In a pipeline or a substitution, these commands only compute a text, such as the name of the pod. */
const TEXT_FILTERS = /^(cat|e?grep|g?awk|sed|cut|tr|head|tail|sort|uniq|wc|jq)$/;

/** `command -v kubectl` does not run the program that it names. */
const isLookup = ({ words: [program, option] }: OtherCommand): boolean => program === 'command' && option === '-v';

/** @param exec undefined unless etcdctl runs through `kubectl exec` */
export function selectionBefore({ earlier, scope }: Call, exec: KubectlExec | undefined): Selection {
  let selected: string | undefined;
  const hops: Hop[] = [];
  for (const command of earlier) {
    const { program, operation, context, kubeconfig } = readCommand(command);
    // kubectl's current context matters only to a `kubectl exec` that names no context.
    if (context !== undefined && (exec === undefined || exec.context !== undefined)) continue;
    if (exec === undefined && FILE_PROGRAMS.test(program)) continue;
    const isCertain = command.scope.branches.every((branch) => scope.branches.includes(branch));
    const isFilter = TEXT_FILTERS.test(program) || /^xargs( echo)?$/.test(command.words.join(' '));
    if (isLookup(command) || (isFilter && command.isInSubshell)) continue;
    const isHarmless = HARMLESS_PROGRAMS.has(program) || HARMLESS_VERBS.test(operation);
    if (context !== undefined && context !== '-' && isCertain && kubeconfig === exec?.kubeconfig) selected = context;
    else if (!isHarmless) hops.push({ program, kind: 'selector' });
  }
  return { ...(selected !== undefined && { context: selected }), hops };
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
  const inner = withoutLocalPrograms(words);
  // A shell that gets a script, or no command at all, may run anything.
  const [first = '', ...args] = /^\S+$/.test(inner[0] ?? '') ? inner : words;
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
