/** Applies each upgrade rule to one member, and describes how to fix the obstacles found. */
import { advice, compareReleases, etcdctl, shellWord } from '../../base/index.ts';
import { listSome } from '../../base/text/list-some.ts';
import { isUnread, type MemberFacts, type Obstacle, type StoredState, type UpgradeFacts } from './facts.ts';
import { advisedRelease, advisedReleases, releaseFor } from './releases.ts';
import { DEFAULT_MAX_LEARNERS, type RuleName, SKIPS_V2_CHECK, SKIPS_V2_MEMBER_REQUESTS, type Step } from './rules.ts';
import { withAdvice, valueIn } from './settings.ts';

type Subject = Omit<MemberFacts, 'stored'> & { readonly stored: StoredState | undefined };
type Found = Pick<Obstacle, 'level' | 'text' | 'fix'> | undefined;

const MAX_LISTED = 20;
const KEYS = '/1/';

const listOf = (items: readonly string[]): string => listSome(items, MAX_LISTED);

/** With `--snapshot-count=1`, etcd takes a snapshot as soon as it has replayed its log. */
function snapshotFix({ from }: Step, { advice }: Subject): string {
  const how = advice === undefined ? '' : ` (${advice.setFlagOnce('snapshot-count', '1')})`;
  return `start it once with etcd ${from} and --snapshot-count=1${how} until it is healthy, then undo that change`;
}

/** Since 3.5.26, etcd removes former members from its database at startup, and stores its own role in every member's database. */
const repairFix = ({ advice }: Subject): string =>
  withAdvice(
    `restart each member with etcd ${advisedRelease('3.5')} or a later 3.5, which repairs this`,
    advice?.release(),
  );

/**
 * If a running member lists its v2 keys, use that list instead of the keys in its files. The exception is a member
 * whose v2 API serves keys of the v3 store.
 */
function v2PathsOf({ v2Api: api, stored, definition, running }: Subject): readonly string[] {
  const paths = stored?.v2Paths.afterLog ?? [];
  if (!api?.isOn || api.keys === undefined || valueIn(running ?? definition, 'experimental-enable-v2v3')) return paths;
  return [...api.keys.map((key) => `/1${key}`), ...paths.filter((path) => !path.startsWith(KEYS))];
}

const keysIn = (paths: readonly string[]): string[] =>
  paths.filter((path) => path.startsWith(KEYS)).map((path) => path.slice(KEYS.length - 1));

function v2OffByDefault(member: Subject): Found {
  const keys = keysIn(v2PathsOf(member));
  if (keys.length === 0 || valueIn(member.definition, 'enable-v2') !== undefined) return undefined;
  return {
    level: 'warn',
    text: `it has keys of the v2 API, which 3.4 does not serve by default: ${listOf(keys)}`,
    fix: `if clients still use them, ${member.advice?.setFlag('enable-v2', 'true') ?? 'add --enable-v2=true'}`,
  };
}

function gatewayOffByDefault({ definition, advice }: Subject): Found {
  const flag = 'enable-grpc-gateway';
  if (definition?.configFile === undefined || valueIn(definition, flag) !== undefined) return undefined;
  const text = `etcd 3.4 turns its JSON gateway off, because ${definition.configFile} does not set ${flag}`;
  return { level: 'warn', text, fix: `if a client uses it, ${advice?.setFlag(flag, 'true') ?? `add ${flag}: true`}` };
}

function v2Api({ v2Api: api, definition, advice }: Subject): Found {
  if (!api?.isOn) return undefined;
  const edit = valueIn(definition, 'enable-v2') === undefined ? undefined : advice?.setFlag('enable-v2', undefined);
  return {
    level: 'fail',
    text: 'it serves the v2 API: a v2 write or a request to its /health crashes the members that run 3.6',
    fix: withAdvice('restart it without --enable-v2 before any member runs 3.6', edit),
  };
}

function v2Keys(member: Subject, step: Step, installed: string): Found {
  const { stored, v2Api: api, definition } = member;
  const paths = v2PathsOf(member);
  if (paths.length === 0 && !stored?.v2Paths.inSnapshot.length) return undefined;
  const { release, flag, value } = SKIPS_V2_CHECK;
  const keys = keysIn(paths);
  const what =
    paths.length === 0
      ? 'deleted v2 keys that the last snapshot still has'
      : `the v2 ${keys.length > 0 ? `keys ${listOf(keys)}` : `users and roles ${listOf(paths)}`}`;
  const isTooOld = compareReleases(installed, release) < 0;
  if (valueIn(definition, flag) === value && !isTooOld)
    return { level: 'warn', text: `only ${release} and later start on ${what}, and do not serve them` };
  const text = `etcd 3.6 does not start on ${what}`;
  if (paths.length === 0) return { level: 'fail', text, fix: snapshotFix(step, member) };
  const how = member.advice === undefined ? '' : ` (${member.advice.setFlag(flag, value)})`;
  const skip = `leave them unused, with ${advisedReleases(release)} and --${flag}=${value}${how}`;
  if (keys.length === 0) return { level: 'fail', text, fix: skip };
  const base = (api?.isOn ? api.url : stored?.clientUrl) ?? 'URL';
  const urls = keys.slice(0, MAX_LISTED).map((key) => `${base}/v2/keys/${encodeURIComponent(key.slice(1))}`);
  const tls = base.startsWith('https:') ? ", with curl's flags for your certificates" : '';
  const command = ['curl', '-X', 'DELETE', ...urls.map((url) => `${url}?recursive=true`)].map(shellWord).join(' ');
  const fix = `${skip}; or copy the keys that you need, because no backup has them, and then delete them while the member runs with --enable-v2${tls}: ${command}`;
  return { level: 'fail', text, fix };
}

function v2Requests(member: Subject, step: Step): Found {
  const { stored } = member;
  if (!stored?.v2Methods.length) return undefined;
  const methods = stored.v2Methods.map((method) => (method === 'QGET' ? 'QGET, as from /health' : method));
  return {
    level: 'fail',
    text: `etcd 3.6 crashes on the v2 requests in its log (${methods.join('; ')})`,
    fix: `without --enable-v2 on any member, ${snapshotFix(step, member)}`,
  };
}

function v2MemberRequests(member: Subject, step: Step, installed: string): Found {
  const { release, crashing } = SKIPS_V2_MEMBER_REQUESTS;
  if (!member.stored?.v2MemberRequests || compareReleases(installed, release) >= 0) return undefined;
  const text = `etcd ${crashing} crash on the v2 requests that etcd 3.5 and older wrote to the log at startup`;
  return { level: 'fail', text, fix: `use ${advisedReleases(release)}; or ${snapshotFix(step, member)}` };
}

function formerMembers(member: Subject): Found {
  const { stored } = member;
  if (!stored?.formerMembers.length) return undefined;
  const text = `its database lists former members, which etcd 3.6 treats as current members: ${listOf(stored.formerMembers)}`;
  return { level: 'fail', text, fix: repairFix(member) };
}

/**
 * At startup, etcd 3.6 corrects the learner flags from the last snapshot, counts the learners, and only then corrects
 * the remaining flags from the log.
 */
function staleLearners(member: Subject): Found {
  const { stored, definition } = member;
  if (!stored?.staleLearners.length) return undefined;
  const isRefused = stored.learnersAtStart > Number(valueIn(definition, 'max-learners') ?? DEFAULT_MAX_LEARNERS);
  const effect = isRefused ? ', so 3.6 does not start' : '';
  const text = `its database lists voting members as learners${effect}: ${listOf(stored.staleLearners)}`;
  return { level: isRefused ? 'fail' : 'warn', text, fix: repairFix(member) };
}

interface Detector {
  readonly code: RuleName;
  /** @param installed the patch release that the step installs */
  readonly find: (member: Subject, step: Step, installed: string) => Found;
  /** The name of the check, for a check that needs the data directory. */
  readonly stored?: string;
}

const detectors: readonly Detector[] = [
  { code: 'v2-off-by-default', find: v2OffByDefault },
  { code: 'gateway-off-by-default', find: gatewayOffByDefault },
  { code: 'v2-api', find: v2Api },
  { code: 'v2-keys', find: v2Keys, stored: 'v2 keys' },
  { code: 'v2-requests', find: v2Requests, stored: 'v2 requests in the log' },
  { code: 'v2-member-requests', find: v2MemberRequests, stored: 'v2 requests in the log' },
  { code: 'former-members', find: formerMembers, stored: 'former members' },
  { code: 'stale-learners', find: staleLearners, stored: 'learner marks' },
];

const detectorsOf = ({ rules }: Step) =>
  detectors.flatMap((detector) => {
    const source = rules[detector.code];
    return source === undefined ? [] : { ...detector, source };
  });

/** The names of a step's checks that need the data directory. */
export const needsDataDir = (step: Step): string[] => detectorsOf(step).flatMap(({ stored }) => stored ?? []);

export function memberObstacles(step: Step, member: MemberFacts, target: string): Obstacle[] {
  const subject = { ...member, stored: isUnread(member.stored) ? undefined : member.stored };
  return detectorsOf(step).flatMap(({ code, source, find }) => {
    const found = find(subject, step, releaseFor(step.to, target));
    return found === undefined ? [] : { ...found, code, source };
  });
}

/**
 * etcd 3.5 writes password hashes to the Raft log in a field that 3.4 does not know. A single-member cluster is
 * unaffected, because it never runs both releases at once.
 */
export function authObstacles({ rules }: Step, { isAuthEnabled, size }: UpgradeFacts): Obstacle[] {
  const source = rules['auth-enabled'];
  if (source === undefined || size < 2 || isAuthEnabled === false) return [];
  if (isUnread(isAuthEnabled))
    return [{ level: 'unknown', code: 'not-checked', text: `authentication is not checked: ${isAuthEnabled.error}` }];
  return [
    {
      level: 'fail',
      code: 'auth-enabled',
      text: 'authentication is on: while etcd 3.4 and 3.5 run together, the members on 3.4 store wrong passwords',
      fix: advice`stop all members before you start any member with etcd 3.5; or turn authentication off (which gives every client full access) and change no users until all members run 3.5: ${etcdctl`auth disable`}`,
      source,
    },
  ];
}
