import { basename } from 'node:path';
import {
  type AndOr,
  type Assignment,
  type Command,
  forEachChild,
  parse,
  type ParsedScript,
  type SyntaxNode,
} from 'unbash';
import { shellQuote } from '../../base/index.ts';
import { pushAll } from '../../base/collections/long-lists.ts';
import { builtins, splitAssignment } from './builtins.ts';
import { Expander } from './expand.ts';
import { type Call, findEtcdctl } from './programs.ts';
import { type Environment, Scope } from './scope.ts';
import { refusal, unknown } from './unknown.ts';

const MAX_COMMANDS = 5000;
const MAX_DEPTH = 200;
const POD_LOOKUP = /^(sudo )?(hostname|(kubectl|k|oc)( \S+)*? get)( |$)/;

const NO_FILE = /^>&(\d+-?|-)$|\/dev\/(null|stdout|stderr|tty)$/;

const programOf = ([program = '']: readonly string[]): string => basename(program);

/** An alias, whose body is text, or a function. */
interface Definition {
  readonly name: string;
  readonly body: string | SyntaxNode;
  isUsed?: boolean;
  isRunning?: boolean;
}

/**
 * Returns the etcdctl calls in a bash text, without running anything. An alias or function that the text defines but
 * never uses is read as if the text ended with a call to it. A text that only sets variables is treated as one etcdctl
 * call with those variables.
 * @throws {OperationError} for invalid syntax, and for constructs that may hide a part of a call
 */
export const findCalls = (text: string, env: Environment): readonly Call[] => new Reader().calls(text, new Scope(env));

class Reader {
  readonly #calls: Call[] = [];
  /** The aliases and functions that the text has defined so far, the most recent first. */
  readonly #definitions: Definition[] = [];
  /** The words of each other program that has run so far. */
  #earlier: readonly (readonly string[])[] = [];
  #commands = 0;
  #depth = 0;

  calls(text: string, scope: Scope): readonly Call[] {
    this.#visit(parse(text), scope);
    const earlier = this.#earlier;
    const all = [...earlier];
    for (const definition of this.#definitions.slice()) {
      if (definition.isUsed) continue;
      const [inner, count] = [scope.copy(), this.#calls.length];
      this.#invoke(definition, [], inner);
      const setsVariables = scope.changesIn(inner).some(([name]) => name.startsWith('ETCDCTL_'));
      if (setsVariables && this.#calls.length === count) this.#addCall({ args: [], scope: inner });
      pushAll(all, this.#earlier.slice(earlier.length));
      // Defining an alias does not run its commands, so they do not come before the next alias.
      this.#earlier = earlier;
    }
    if (this.#calls.length > 0) return this.#calls;
    for (const [name, { values }] of scope.variables) scope.set(name, values, true);
    for (const { values } of scope.variables.values()) {
      if (/etcdctl\s|--(endpoints|cacert)/.test(values.join(' '))) this.#visit(parse(values.join(' ')), scope.copy());
    }
    return this.#calls.length > 0 ? this.#calls : [{ args: [], scope, earlier: all.map(programOf) }];
  }

  #addCall(call: Omit<Call, 'earlier'>): void {
    this.#calls.push({ ...call, earlier: this.#earlier.map(programOf) });
  }

  /** Reads `$(…)`. A pipeline that only looks up the name of a pod does not count as an earlier program. */
  #substitute(script: ParsedScript, scope: Scope): void {
    const earlier = this.#earlier;
    this.#visit(script, scope.copy());
    const [statement, ...further] = script.commands;
    const isPipeline = further.length === 0 && ['Command', 'Pipeline'].includes(statement?.command.type ?? '');
    if (isPipeline && POD_LOOKUP.test(this.#earlier[earlier.length]?.join(' ') ?? '')) this.#earlier = earlier;
  }

  #visit(node: SyntaxNode, scope: Scope): void {
    if (++this.#depth > MAX_DEPTH) throw refusal('the text is nested too deeply');
    const error = node.type === 'Script' ? node.errors?.[0] : undefined;
    if (error !== undefined) {
      // Do not show the parser's message, because it may quote pasted text that holds a password.
      const isQuote = error.message.includes('quote');
      throw refusal(isQuote ? 'a quote is not closed: was the text cut off?' : 'the text is not valid bash syntax');
    }
    if (node.type === 'For' || node.type === 'Select') scope.set(node.name.value, [unknown(`$${node.name.value}`)]);

    if (node.type === 'Command') this.#command(node, scope);
    else if (node.type === 'Function') this.#definitions.unshift({ name: node.name.value, body: node.body });
    else if (node.type === 'AndOr') this.#chain(node, 0, scope);
    else if (isSubshell(node)) forEachChild(node, (child) => this.#visit(child, scope.copy()));
    else if (sequences.has(node.type)) forEachChild(node, (child) => this.#visit(child, scope));
    else forEachChild(node, (child) => scope.conditionally((branch) => this.#visit(child, branch)));
    if (node.type === 'Redirected') this.#noteWrites(node);
    this.#depth--;
  }

  /** Reads `a && b || c` from the command at `index` on. Assignments and builtins are assumed to succeed. */
  #chain(node: AndOr, index: number, scope: Scope): void {
    const command = node.commands[index];
    if (command === undefined) return;
    if (node.operators[index - 1] === '||') scope.conditionally((branch) => this.#visit(command, branch));
    else this.#visit(command, scope);
    const succeeds = command.type === 'Command' && (command.name === undefined || builtins.has(command.name.value));
    if (succeeds) this.#chain(node, index + 1, scope);
    else scope.conditionally((branch) => this.#chain(node, index + 1, branch));
  }

  #expander(scope: Scope): Expander {
    return new Expander(scope, (script) => this.#substitute(script, scope));
  }

  #command(node: Command, scope: Scope): void {
    if (++this.#commands > MAX_COMMANDS) throw refusal(`the text has more than ${MAX_COMMANDS} commands`);
    // All arguments are expanded before any of them is assigned.
    const before = scope.copy();
    const words = [...(node.name ? [node.name] : []), ...node.args].flatMap((word) => {
      if (word.type === 'Word') return this.#expander(scope).fields(word);
      const values = this.#assigned(word, before);
      if (word.value.type === 'Word') return `${word.name}=${values.join(' ')}`;
      scope.set(word.name, values);
      return word.name;
    });
    const [name, ...args] = words;
    const inner = name === undefined ? scope : scope.copy();
    for (const prefix of node.prefix) {
      if (prefix.type === 'Assignment') inner.set(prefix.name, this.#assigned(prefix, inner), name !== undefined);
    }
    if (name === undefined) return this.#noteWrites(node);
    if (this.#redirected(node, words, scope)) return;

    const start = inner.copy();
    // As in bash, a quoted name is not expanded as an alias, and an alias is not expanded inside itself.
    const definition = [
      this.#definitions.find((each) => typeof each.body === 'string' && each.name === node.name?.text),
      this.#definitions.find((each) => typeof each.body !== 'string' && each.name === name),
    ].find((each) => each !== undefined && !each.isRunning);
    const builtin = builtins.get(name);
    if (definition !== undefined) this.#invoke(definition, args, inner);
    else if (builtin !== undefined) builtin(args, scope);
    else if (name === 'alias') this.#defineAliases(args);
    else if (name === 'eval') this.#visit(parse(args.join(' ')), inner);
    else if (name === 'printf' && args[0] === '-v') throw refusal('printf -v is not supported');
    else if (name !== 'echo') this.#program(words, inner.copy());
    for (const change of start.changesIn(inner)) scope.variables.set(...change);
    this.#noteWrites(node);
  }

  /** A redirection can replace a file that selects the cluster, such as a kubeconfig, so it counts as an earlier program. */
  #noteWrites({ redirects }: Pick<Command, 'redirects'>): void {
    const writes = redirects.some(
      (each) =>
        each.type === 'Redirect' &&
        each.operator.includes('>') &&
        !NO_FILE.test(each.operator + (each.target?.value ?? '')),
    );
    if (writes) this.#earlier = [...this.#earlier, ['>']];
  }

  #assigned({ name, value, append, index }: Assignment, scope: Scope): readonly string[] {
    if (index !== undefined) return [unknown(`${name}[${index.text}]`)];
    const expander = this.#expander(scope);
    const earlier = append ? (scope.get(name) ?? []) : [];
    if (value.type === 'Word') return [(earlier[0] ?? '') + expander.text(value), ...earlier.slice(1)];
    const values = [...earlier, ...value.elements.flatMap((element) => expander.fields(element))];
    return value.elements.some(({ text }) => text.startsWith('[')) ? [unknown(`$${name}`)] : values;
  }

  /** If a command writes text to a file such as .bashrc, reads that text as shell code and returns true. */
  #redirected({ redirects }: Command, [name, ...args]: readonly string[], scope: Scope): boolean {
    if (redirects.some(({ operator, end }, index) => operator === '<' && redirects[index + 1]?.pos === end)) {
      throw refusal('the text has a placeholder such as <host>', 'replace it with its value');
    }
    const texts = redirects.flatMap((redirect) => {
      if (redirect.type !== 'HereDoc') return [];
      const { text, parts } = redirect.body;
      if (redirect.delimiter?.quoted) return text;
      return this.#expander(scope).text({ parts, value: text.replaceAll(/\\([\\$`])/g, '$1') });
    });
    if (name === 'echo' && /^(alias|export) |^ETCDCTL_\w+=/.test(args.join(' '))) texts.push(args.join(' '));
    const text = texts.join('\n');
    if (!/etcdctl/i.test(text)) return false;
    if (!['cat', 'tee', 'echo'].some((writer) => [name, args[0]].includes(writer))) {
      throw refusal('etcdctl is in the input of another command', 'paste only the lines inside the here-document');
    }
    this.#visit(parse(text), scope);
    return true;
  }

  #defineAliases(args: readonly string[]): void {
    const [first = '', ...rest] = args.filter((arg) => arg !== '--');
    // fish writes `alias name 'text'`.
    const assignments = first.includes('=') || rest.length === 0 ? [first, ...rest] : [`${first}=${rest.join(' ')}`];
    for (const [name, body] of assignments.map(splitAssignment)) {
      if (name.startsWith('-')) throw refusal('an alias has flags outside its quotes');
      if (body !== undefined) this.#definitions.unshift({ name, body });
    }
  }

  #invoke(definition: Definition, args: readonly string[], scope: Scope): void {
    const { body } = definition;
    definition.isUsed = definition.isRunning = true;
    if (typeof body === 'string') this.#visit(parse([body, ...args.map((arg) => shellQuote(arg))].join(' ')), scope);
    else {
      const inner = Object.assign(scope.copy(), { args, locals: new Set<string>() });
      this.#visit(body, inner);
      for (const change of scope.changesIn(inner)) if (!inner.locals.has(change[0])) scope.variables.set(...change);
    }
    definition.isRunning = false;
  }

  #program(words: readonly string[], scope: Scope): void {
    const found = findEtcdctl(words, scope);
    if (found === undefined) {
      this.#earlier = [...this.#earlier, words];
      return;
    }
    if ('args' in found) return this.#addCall(found);
    // A child shell does not inherit aliases and functions.
    const own = this.#definitions.splice(0);
    this.#visit(parse(found.text), found.scope);
    pushAll(this.#definitions, own);
  }
}

/** The nodes whose children all run, in order. */
const sequences = new Set(['Script', 'Statement', 'CompoundList', 'BraceGroup', 'Redirected']);

const isSubshell = (node: SyntaxNode): boolean =>
  node.type === 'Subshell' || node.type === 'Pipeline' || (node.type === 'Statement' && node.background === true);
