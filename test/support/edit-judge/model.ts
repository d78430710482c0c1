/** What each command may do to the keys, and what its exit code promises. It shares no code with the commands. */
import type { Fault } from './faults.ts';
import type { State, Step, Version } from './others.ts';

export interface Condition {
  readonly revision?: number;
  readonly value?: string;
}

export type Job =
  | {
      readonly command: 'cp' | 'mv';
      readonly source: string;
      readonly target: string;
      readonly isPrefix: boolean;
      readonly ifExists: 'fail' | 'skip' | 'replace';
    }
  | { readonly command: 'put'; readonly key: string; readonly condition: Condition; readonly hasTtl: boolean }
  | { readonly command: 'del'; readonly key: string; readonly condition: Condition }
  | { readonly command: 'edit'; readonly key: string }
  | {
      readonly command: 'import';
      /** The keys of the file, which all have the value `NEW_TEXT`. */
      readonly keys: readonly string[];
      readonly hasTtl: boolean;
      readonly ifExists: 'skip' | 'replace';
    }
  /** Deletes `a/k*DIGIT`. */
  | { readonly command: 'del --glob'; readonly digit: number };

type JobOf<Command> = Extract<Job, { command: Command }>;
type CopyJob = JobOf<'cp' | 'mv'>;
type ConditionalJob = JobOf<'put' | 'del'>;

/** `put` writes this value, and the editor appends it. */
export const NEW_TEXT = '+new';
const CONDITION_FALSE = 8;

export interface Observed {
  readonly job: Job;
  /** Undefined if the command was killed. */
  readonly code: number | undefined;
  readonly out: string;
  readonly err: string;
  readonly fault: Fault | undefined;
  /** Neither a fault nor another client interfered. */
  readonly isQuiet: boolean;
  readonly initial: State;
  readonly steps: readonly Step[];
  /** The mod revision at which the command first saw a key. */
  readonly firstSeen: (name: string) => number | undefined;
  /** The leases that the command has granted, and that still exist. */
  readonly newLeases: readonly string[];
}

type Findings = (string | false)[];

const ownSteps = ({ steps }: Observed): Step[] => steps.filter(({ isTheirs }) => !isTheirs);
const statesOf = ({ initial, steps }: Observed): State[] => [initial, ...steps.map(({ after }) => after)];
const isSame = (a?: Version, b?: Version): boolean => a?.value === b?.value && a?.lease === b?.lease;
const isLock = (name: string, version?: Version): boolean =>
  version !== undefined && version.lease !== '0' && name.endsWith(`/${BigInt(version.lease).toString(16)}`);

/** A write is lost if the command destroys a version that another client wrote after the command had looked. */
const destroysUnseen = (seen: Observed, { before }: Step, name: string): string | false =>
  before.has(name) && before.get(name)?.revision !== seen.firstSeen(name) && `an acknowledged write of ${name} is lost`;

const sourcesIn = (state: State, { source, isPrefix }: CopyJob): string[] =>
  [...state.keys()].filter((name) => (isPrefix ? name.startsWith(source) : name === source));
const targetOf = (name: string, { source, target }: CopyJob): string => target + name.slice(source.length);

function judgeCopyStep(seen: Observed, job: CopyJob, step: Step): Findings {
  const { before, after, changed } = step;
  const sources = sourcesIn(before, job);
  return changed.flatMap((name): Findings => {
    if (job.command === 'mv' && sources.includes(name))
      return [
        (after.has(name) || !changed.includes(targetOf(name, job))) && `${name} left without reaching its target`,
      ];
    const source = sources.find((each) => targetOf(each, job) === name);
    if (source === undefined) return [`${name} was changed, but has no source`];
    return [
      !isSame(before.get(source), after.get(name)) && `${name} lacks the value or the lease of its source`,
      job.command === 'mv' && after.has(source) && `${source} is in two places`,
      isLock(source, before.get(source)) && `the lock ${source} was not left alone`,
      before.has(name) && job.ifExists !== 'replace' && `${name} was replaced`,
      destroysUnseen(seen, step, name),
    ];
  });
}

function judgeCopy(seen: Observed, job: CopyJob): Findings {
  const { code, initial } = seen;
  const [own, states] = [ownSteps(seen), statesOf(seen)];
  const written = own.flatMap(({ changed, after }) => changed.filter((name) => after.has(name)));
  const findings = own.flatMap((step) => judgeCopyStep(seen, job, step));
  const sources = sourcesIn(initial, job).filter((name) => !isLock(name, initial.get(name)));
  if (code === 0) {
    const { added, replaced }: { added: number; replaced: number } = JSON.parse(seen.out);
    findings.push(added + replaced !== written.length && `it reports ${added + replaced} of ${written.length} keys`);
    const lasting = sources.filter((name) => states.every((state) => state.has(name)));
    const isCopied = (name: string): boolean =>
      written.includes(targetOf(name, job)) ||
      (job.ifExists === 'skip' && states.some((state) => state.has(targetOf(name, job)))) ||
      (job.ifExists === 'replace' && states.some((state) => isSame(state.get(name), state.get(targetOf(name, job)))));
    // A mv that has skipped every key writes nothing. No key is left if another client then deletes the sources.
    const lastWrite = own.at(-1)?.revision ?? (sources.length > 0 ? 0 : Infinity);
    const isEmptied = seen.steps.some(
      ({ revision, after }) => revision >= lastWrite && sourcesIn(after, job).length === 0,
    );
    findings.push(!(job.command === 'mv' ? isEmptied : lasting.every(isCopied)) && 'exit code 0, but keys are left');
  }
  const reported = /stopped after (\d+)/.exec(seen.err)?.[1];
  if (reported !== undefined && !saysUnknown(seen))
    findings.push(Number(reported) !== written.length && `it reports ${reported} of ${written.length} keys`);
  if (!seen.isQuiet) return findings;
  const blocked = sources.filter((name) => initial.has(targetOf(name, job)) && job.ifExists !== 'replace');
  const isRefused = sources.length === 0 || (job.ifExists === 'fail' && blocked.length > 0);
  const leavesKeys = job.command === 'mv' && sourcesIn(initial, job).length > sources.length - blocked.length;
  const final = states.at(-1) ?? initial;
  const isDone = (name: string): boolean =>
    blocked.includes(name) || isSame(initial.get(name), final.get(targetOf(name, job)));
  return [
    ...findings,
    code !== Number(isRefused || leavesKeys) && `exit code ${code} although nothing interfered`,
    (isRefused ? own.length > 0 : !sources.every(isDone)) && 'it has not done its job although nothing interfered',
  ];
}

const holds = ({ revision, value }: Condition, version: Version | undefined): boolean =>
  (revision === undefined || revision === (version?.revision ?? 0)) &&
  (value === undefined || value === version?.value);

function judgeConditional(seen: Observed, job: ConditionalJob): Findings {
  const { key, condition } = job;
  const { code, newLeases } = seen;
  const [own, states] = [ownSteps(seen), statesOf(seen)];
  const hasTtl = job.command === 'put' && job.hasTtl;
  const findings = own.flatMap(({ before, after, changed }): Findings => {
    const lease = (hasTtl ? newLeases[0] : before.get(key)?.lease) ?? '0';
    const wanted = job.command === 'put' ? { value: NEW_TEXT, lease, revision: 0 } : undefined;
    return [
      changed.join() !== key && `it changed ${changed.join()}`,
      !holds(condition, before.get(key)) && `it changed ${key} although the condition was false`,
      !isSame(after.get(key), wanted) && `${key} lacks its value or its lease`,
    ];
  });
  const isEverFalse = states.some((state) => !holds(condition, state.get(key)));
  const deletesNothing = job.command === 'del' && condition.revision === 0;
  return [
    ...findings,
    own.length > 1 && 'it wrote twice',
    code === 0 && own.length === 0 && !deletesNothing && 'exit code 0 without a write',
    code === CONDITION_FALSE && own.length > 0 && 'it calls its own write a false condition',
    code === CONDITION_FALSE && !isEverFalse && 'it calls a true condition false',
    code === CONDITION_FALSE && newLeases.length > 0 && !seen.err.includes('expires') && 'it left a lease behind',
    seen.isQuiet &&
      code !== (holds(condition, seen.initial.get(key)) ? 0 : CONDITION_FALSE) &&
      `exit code ${code} although nothing interfered`,
  ];
}

function judgeEdit(seen: Observed, { key }: JobOf<'edit'>): Findings {
  const own = ownSteps(seen);
  const findings = own.flatMap((step): Findings => {
    const old = step.before.get(key);
    const wanted = old && { ...old, value: old.value + NEW_TEXT };
    return [
      (step.changed.join() !== key || !isSame(step.after.get(key), wanted)) && `${key} lacks its value or its lease`,
      destroysUnseen(seen, step, key),
    ];
  });
  return [
    ...findings,
    seen.code === 0 && own.length !== 1 && 'exit code 0 without a write',
    seen.isQuiet &&
      seen.code !== Number(!seen.initial.has(key)) &&
      `exit code ${seen.code} although nothing interfered`,
  ];
}

function judgeGlob(seen: Observed, { digit }: JobOf<'del --glob'>): Findings {
  const matches = (name: string): boolean => new RegExp(`^a/k[^/]*${digit}$`).test(name);
  const [own, states] = [ownSteps(seen), statesOf(seen)];
  const findings = own.flatMap((step) =>
    step.changed.flatMap((name) => [
      (!matches(name) || step.after.has(name)) && `it changed ${name}`,
      destroysUnseen(seen, step, name),
    ]),
  );
  const lasting = [...seen.initial.keys()].filter((name) => matches(name) && states.every((state) => state.has(name)));
  return [
    ...findings,
    seen.code === 0 && lasting.length > 0 && `exit code 0, but ${lasting.join()} is left`,
    seen.isQuiet && seen.code !== 0 && `exit code ${seen.code} although nothing interfered`,
  ];
}

function judgeImport(seen: Observed, { keys, hasTtl, ifExists }: JobOf<'import'>): Findings {
  const [own, states] = [ownSteps(seen), statesOf(seen)];
  const isImported = (version?: Version): boolean => version?.value === NEW_TEXT && (version.lease !== '0') === hasTtl;
  const findings = own.flatMap((step) =>
    step.changed.flatMap((name) => [
      !(keys.includes(name) && isImported(step.after.get(name))) && `${name} lacks its value or its lease`,
      step.before.has(name) && ifExists === 'skip' && `${name} was replaced`,
      destroysUnseen(seen, step, name),
    ]),
  );
  const written = own.flatMap(({ changed }) => changed).length;
  const counts: { added: number; replaced: number } | undefined = seen.code === 0 ? JSON.parse(seen.out) : undefined;
  const reported = counts ? counts.added + counts.replaced : Number(/(\d+) of \d+ keys were/.exec(seen.err)?.[1] ?? 0);
  const isDone = (name: string): boolean =>
    states.some((state) => (ifExists === 'skip' ? state.has(name) : isImported(state.get(name))));
  return [
    ...findings,
    seen.code !== undefined &&
      !saysUnknown(seen) &&
      reported !== written &&
      `it reports ${reported} of ${written} keys`,
    seen.code === 0 && !keys.every(isDone) && 'exit code 0, but keys are left',
    seen.isQuiet && seen.code !== 0 && `exit code ${seen.code} although nothing interfered`,
  ];
}

export const saysUnknown = ({ err }: Observed): boolean => err.includes('it is unknown whether');

function findingsOf(seen: Observed): Findings {
  const { job } = seen;
  if (job.command === 'import') return judgeImport(seen, job);
  if (job.command === 'edit') return judgeEdit(seen, job);
  if (job.command === 'del --glob') return judgeGlob(seen, job);
  return job.command === 'put' || job.command === 'del' ? judgeConditional(seen, job) : judgeCopy(seen, job);
}

/** Returns the promises that the command has broken. */
export function violationsOf(seen: Observed): string[] {
  const hasWritten = ownSteps(seen).length > 0;
  const isSingle = ['put', 'del', 'edit'].includes(seen.job.command);
  const deniesWrite = isSingle ? seen.code === 1 && !saysUnknown(seen) : /nothing was changed/.test(seen.err);
  return [
    ...findingsOf(seen),
    hasWritten && deniesWrite && 'it has written, but reports a plain failure',
    seen.err.includes('without a comparison') && 'it sent a write without a comparison',
  ].filter((finding) => finding !== false);
}
