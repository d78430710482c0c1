import { refusal, unknown } from './unknown.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

interface Variable {
  /** One value, or the elements of an array. Empty after `unset`. */
  readonly values: readonly string[];
  readonly isExported: boolean;
}

/** The state of a shell while a text is read. */
export class Scope {
  /** The variables that the text sets. */
  variables = new Map<string, Variable>();
  inherited: Environment;
  /** `$1`, `$2` and so on. */
  args: readonly string[] = [];
  /** The command lines that run this shell, such as `kubectl exec POD -- sh -c`, the outermost first. */
  wrappers: readonly (readonly string[])[] = [];
  /** The KUBECONFIG that the text passes to the wrapper. */
  kubeconfig: string | undefined;
  /** Whether `set -a` is in effect. */
  exportsAll = false;
  /** The variables declared with `local` in the running function. */
  locals = new Set<string>();

  constructor(inherited: Environment) {
    this.inherited = inherited;
  }

  copy(): Scope {
    return Object.assign(new Scope(this.inherited), this, { variables: new Map(this.variables) });
  }

  /** Returns undefined if neither the text nor the environment sets the variable. */
  get(name: string): readonly string[] | undefined {
    if (name === '@' || name === '*') return this.args;
    const value = /^\d/.test(name) ? this.args[Number(name) - 1] : this.inherited[name];
    return this.variables.get(name)?.values ?? (typeof value === 'string' ? [value] : undefined);
  }

  /** Returns the value of a variable that the text passes to programs. */
  exported(name: string): string | undefined {
    const variable = this.variables.get(name);
    return variable?.isExported ? variable.values[0] : undefined;
  }

  set(name: string, values: readonly string[], exports = false): void {
    if (name === 'IFS') throw refusal('the text sets IFS, which is not supported');
    const wasExported = this.variables.get(name)?.isExported ?? typeof this.inherited[name] === 'string';
    this.variables.set(name, { values, isExported: exports || wasExported || this.exportsAll });
  }

  unset(name: string): void {
    this.variables.set(name, { values: [], isExported: false });
  }

  /** Stops passing variables to programs, as sudo and ssh do. */
  clearEnvironment(): void {
    this.inherited = {};
    for (const [name, { values }] of this.variables) this.variables.set(name, { values, isExported: false });
  }

  /** Returns the scope of a new shell process, which does not know variables that are not exported. */
  child(): Scope {
    const child = this.copy();
    for (const [name, { isExported }] of this.variables) {
      if (!isExported) child.variables.set(name, { values: [unknown(`$${name}`)], isExported });
    }
    return child;
  }

  /** The variables that were set in a copy of this scope. */
  changesIn(copy: Scope): [string, Variable][] {
    return [...copy.variables].filter(([name, variable]) => this.variables.get(name) !== variable);
  }

  /** Reads commands that may or may not run. The variables that they set are unknown afterwards. */
  conditionally(read: (branch: Scope) => void): void {
    const branch = this.copy();
    read(branch);
    for (const [name] of this.changesIn(branch)) this.set(name, [unknown('a condition')], true);
  }
}
