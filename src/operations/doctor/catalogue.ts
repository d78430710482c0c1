/** All causes, and which cause explains which symptom. */
import { logCodes } from '../../host/etcd-log/index.ts';
import { fromLog } from './advice/logged.ts';
import type { Cause } from './cause.ts';
import * as exported from './causes/index.ts';
import type { FindingCode } from './codes.ts';
import { memoize } from './memoize.ts';

const inLog: ReadonlySet<FindingCode> = logCodes;

/** A cause that a rule of the log proposes gets the log as its last detector, unless it reads the log in its own way. */
const withLog = (cause: Cause): Cause =>
  inLog.has(cause.code)
    ? { ...cause, detect: { ...cause.detect, log: cause.detect.log ?? fromLog(cause.code) } }
    : cause;

export const catalogue: readonly Cause[] = Object.values<Cause>(exported)
  .map(withLog)
  .toSorted((a, b) => (a.code < b.code ? -1 : 1));

interface Ancestry {
  /** The codes that explain a code, directly or through other symptoms. */
  readonly causes: ReadonlySet<FindingCode>;
  /** The length of the longest chain of causes that leads to the code. It is 0 for a root cause. */
  readonly depth: number;
}

export const ancestryOf = memoize((symptom: FindingCode): Ancestry => {
  const direct = catalogue.filter(({ explains }) => explains?.includes(symptom)).map(({ code }) => code);
  return {
    causes: new Set(direct.flatMap((code) => [code, ...ancestryOf(code).causes])),
    depth: Math.max(0, ...direct.map((code) => ancestryOf(code).depth + 1)),
  };
});
