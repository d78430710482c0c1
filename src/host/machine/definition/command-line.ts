import { checkLimit, inputLimits } from '../../../base/index.ts';
import { pushAll } from '../../../base/collections/long-lists.ts';
import { posix } from 'node:path';
import { forEachChild, parse, type SyntaxNode } from 'unbash';
import { Expander, Scope, splitAssignment } from '../../../ecosystem/shell/index.ts';
import type { Variables } from './definition.ts';

/** The arguments and variables with which a command runs an etcd member. */
export interface EtcdCall {
  readonly executable?: string | undefined;
  readonly args: readonly string[];
  readonly env: Variables;
}

const MAX_DEPTH = 100;
const wrappers = new Set(
  'exec env nice ionice chrt taskset numactl nohup setsid tini dumb-init docker-init catatonit'.split(' '),
);

export const isEtcdProgram = (word: string): boolean => /^([^=]*\/)?etcd(-v?[\d.]+)?$/.test(word);

/** The subcommands of etcd start a proxy instead of a member. */
export const startsMember = (args: readonly string[]): boolean => !['grpc-proxy', 'gateway'].includes(args[0] ?? '');

/** Returns a function that passes the values of expanded variables through, until their total exceeds the limit. */
export function expansionCounter(file: string): (value: string) => string {
  let bytes = 0;
  return (value) => {
    checkLimit((bytes += value.length), inputLimits.expandedVariables, file);
    return value;
  };
}

/**
 * Finds etcd in a command, also behind programs such as `nice`, and in the script of `sh -c`, which is not run.
 * @param file the file that contains the command
 */
export function findEtcd(words: readonly string[], env: Variables, file: string, depth = 0): EtcdCall | undefined {
  const program = posix.basename(words[0] ?? '');
  if (/^(ba|da|a)?sh$/.test(program)) {
    const at = words.findIndex((word) => /^-[abd-z]*c[a-z]*$/.test(word));
    return at < 0 ? undefined : inScript(words[at + 1] ?? '', env, file, depth + 1);
  }
  const at = words.findIndex(isEtcdProgram);
  if (at < 0 || (at > 0 && !wrappers.has(program)) || !startsMember(words.slice(at + 1))) return undefined;
  const assigned = words.slice(0, at).map(splitAssignment);
  const added = assigned.flatMap(([name, value]) => (value === undefined ? [] : [[name, { value, file }] as const]));
  return { executable: words[at], args: words.slice(at + 1), env: new Map([...env, ...added]) };
}

function inScript(script: string, env: Variables, file: string, depth: number): EtcdCall | undefined {
  checkLimit(script.length, { ...inputLimits.pastedText, name: 'the script of sh -c' }, file);
  let found: EtcdCall | undefined;
  const visit = (node: SyntaxNode, scope: Scope, level: number): void => {
    if (found !== undefined || level > MAX_DEPTH) return;
    if (node.type === 'If' || node.type === 'Case') {
      return forEachChild(node, (child) => scope.conditionally((branch) => visit(child, branch, level + 1)));
    }
    if (node.type !== 'Command') return forEachChild(node, (child) => visit(child, scope, level + 1));

    const expander = new Expander(scope, () => undefined);
    const inner = node.name === undefined || node.name.value === 'export' ? scope : scope.copy();
    const words = node.name === undefined ? [] : expander.fields(node.name);
    for (const part of [...node.prefix, ...node.args]) {
      if (part.type === 'Word') pushAll(words, expander.fields(part));
      else if (part.type === 'Assignment' && part.value.type === 'Word' && part.name !== 'IFS') {
        inner.set(part.name, [expander.text(part.value)], node.name !== undefined);
      }
    }
    if (words[0] === 'export') for (const name of words.slice(1)) scope.set(name, scope.get(name) ?? [], true);
    if (!words.some((word) => /etcd|sh$/.test(word))) return;
    const exported = [...inner.variables].filter(([, { isExported }]) => isExported);
    const set = exported.map(([name, { values }]) => [name, { value: values.join(' '), file }] as const);
    found = findEtcd(words, new Map([...env, ...set]), file, level);
  };
  visit(parse(script), new Scope(Object.fromEntries([...env].map(([name, { value }]) => [name, value]))), depth);
  return found;
}
