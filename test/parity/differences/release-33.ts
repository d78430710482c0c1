/**
 * Where etcd 3.3 and its etcdctl cannot be compared, or differ from all later releases. These cases are compared whole
 * beside the other releases.
 */
import { type Case, nameOf } from '../harness/case.ts';
import type { Aspect, View } from '../harness/view.ts';

/** Matched against a case's setup and line. */
const LACKING = [
  /--learner|member promote/,
  /defrag --cluster/,
  /check datascale/,
  /--(new-user-|no-)?password|ETCDCTL_PASSWORD/,
  /--discovery-srv-name|ETCDCTL_DISCOVERY_SRV_NAME/,
];

interface Change {
  readonly reason: string;
  /** Matched against the name of a case. */
  readonly cases: RegExp;
  /** What is not compared. Without it, the case is not run. */
  readonly aspects?: readonly Aspect[];
  /** With `aspects`: the words with which docs/start/switching.md lists the difference. */
  readonly listed?: string;
}

export const CHANGES: readonly Change[] = [
  { reason: 'it does not end', cases: /^etcdctl (snapshot save s.db --endpoints=\$DEAD|watch w1 --rev=-1)/ },
  { reason: 'it has no progress request', cases: /^watch -i with (progress|lines that make no sense)$/ },
  {
    reason: 'the case expects later columns',
    cases: /^(the ninth column of status|etcdctl member list --consistency=s)$/,
  },
  { reason: 'it has fewer variables to list', cases: /^(etcdctl --debug|ETCDCTL_DEBUG=true etcdctl) get foo$/ },
  { reason: 'it does not warn about an empty variable whose flag is given', cases: /^an empty variable is unset$/ },
  { reason: 'the server crashes', cases: /^etcdctl role add ""$/ },
  { reason: 'it does not trim endpoints', cases: /^etcdctl --endpoints="\$DEAD, \$EP" get foo$/ },
  {
    reason: 'a snapshot is readable by all',
    cases: /^(etcdctl snapshot save s.db (-w \w+|--user root:rootpw)|snapshot save over mTLS)$/,
    aspects: ['after'],
    listed: 'mode 0600',
  },
  {
    reason: 'other wording',
    cases: /^etcdctl (get|--command-timeout=5 get x|member add x \S+)$/,
    aspects: ['messages'],
    listed: 'wording of errors',
  },
  {
    reason: 'its error on the terminal ends with a full stop',
    cases: /^user add told two passwords$/,
    aspects: ['stdout'],
    listed: 'wording of errors',
  },
];

/** Deliberate differences that do not show: 3.3 does the same as ours. */
export const SAME_AS_33 = ['flag-over-variable', 'snapshot-of-several'];

const changesOf = (parityCase: Case): Change[] => CHANGES.filter(({ cases }) => cases.test(nameOf(parityCase)));

export const isLackingIn33 = (parityCase: Case): boolean =>
  LACKING.some((pattern) => pattern.test(`${parityCase.setup}\n${parityCase.line}`)) ||
  changesOf(parityCase).some(({ aspects }) => aspects === undefined);

/** Our `endpoint health` lists the alarms, which takes an entry of the log. */
const withoutIndex = (text: string): string => text.replace(/((?:true|false)(, | \| )\d+\2)\d+$/gm, '$1');

/** Returns the view of etcdctl 3.3 without the full stop of its errors, and with our side of the known changes. */
export function as34(parityCase: Case, theirs: View, ours: View): View {
  const changed = changesOf(parityCase).flatMap(({ aspects = [] }) => aspects);
  return {
    ...theirs,
    stdout: withoutIndex(theirs.stdout) === withoutIndex(ours.stdout) ? ours.stdout : theirs.stdout,
    messages: theirs.messages.map((line) =>
      ours.messages.includes(line) ? line : line.replace(/^(Error: .*)\.$/, '$1'),
    ),
    ...Object.fromEntries(changed.map((aspect) => [aspect, ours[aspect]])),
  };
}
