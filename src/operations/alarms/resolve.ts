import { Deadline } from '../../base/index.ts';
import { formatId } from '../../base/etcd/member-ids.ts';
import { AlarmRequest_AlarmAction, AlarmType } from '../../protocol/wire/index.ts';
import {
  compactLatest,
  compactTo,
  isLockAlarm,
  latestRevision,
  LOCK_ALARM_NAME,
  type MemberDirectory,
} from '../cluster/index.ts';
import {
  clusterQueue,
  type DefragDependencies,
  type DefragEvent,
  type CheckRelease,
  defragment,
  findScope,
  noThresholds,
  releaseChecker,
  requestBounds,
  requireLock,
  type Scope,
  waitForHealthyCluster,
} from '../defrag/index.ts';
import { OperationError } from '../../base/operation-error.ts';
import { findOutlook } from './outlook.ts';
import { corruptError, requireKnownLearners, requireLearnerSpace, requireRoom, requireSpace } from './refusals.ts';
import { type ActiveAlarm, type AlarmResolution, alarmNames } from './report.ts';
import { firstNeededStep, measureSpace, type Space, waitUntilCompacted } from './space.ts';

interface ResolveOptions {
  /** The number of revisions of history to keep. */
  readonly keep: bigint;
  /** Alarms are disarmed only if every member uses at most this percentage of its quota. */
  readonly maxUsage: number;
  readonly isDryRun: boolean;
  /** Frees space for a write that is about to be made, also if there is no alarm. */
  readonly room?: {
    /** The history is compacted only up to this revision, instead of by `keep`. 0 keeps the whole history. */
    readonly compactTo: bigint;
    /** The expected size of the database after that write. If it exceeds a quota, no history is removed. */
    readonly neededBytes: number;
  };
}

export type ResolveEvent =
  | DefragEvent
  | { readonly kind: 'measured' | 'disarmed'; readonly alarms: readonly ActiveAlarm[]; readonly space: Space }
  | { readonly kind: 'history-kept'; readonly firstStep: 'defragment' | 'disarm' }
  /** In a dry run, `revision` is the revision that would be compacted. Zero or less means nothing to compact. */
  | { readonly kind: 'compacted'; readonly revision: bigint };

interface ResolveDependencies extends DefragDependencies {
  readonly onProgress: (event: ResolveEvent) => void;
}

/**
 * Removes the history and frees its space member by member, as far as that is needed, and disarms NOSPACE if that is
 * enough. An interrupted run can be repeated.
 * @returns what was done, and the error that ended the run early, if any
 */
export async function resolveAlarms(
  deps: ResolveDependencies,
  directory: MemberDirectory,
  options: ResolveOptions,
): Promise<{ readonly report: AlarmResolution; readonly failure: unknown }> {
  const resolution = new Resolution(deps, directory, options);
  const failure = await resolution.run().catch((error: unknown) => error);
  return { report: { ...resolution.report, ok: failure === undefined }, failure };
}

class Resolution {
  report: Omit<AlarmResolution, 'ok'> = { alarms: [] };
  readonly #deps: ResolveDependencies;
  #directory: Scope;
  readonly #options: ResolveOptions;

  constructor(deps: ResolveDependencies, directory: MemberDirectory, options: ResolveOptions) {
    this.#deps = deps;
    this.#directory = directory;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { isDryRun, room } = this.#options;
    this.report = { alarms: await this.#listAlarms() };
    if (this.report.alarms.length === 0 && room === undefined) return;
    // Listing the roles checks that the user has the root role. Before etcd 3.6, a user without that role could compact
    // the history and would then fail at the next step.
    await (await this.#deps.access.client()).auth.roleList(requestBounds(this.#deps));
    this.#directory = await findScope(this.#deps, this.#directory);
    // Do not compact if the only alarms are those that `defrag` uses as its lock. Runs that were killed leave such
    // alarms behind.
    if (room === undefined && this.report.alarms.every(({ id }) => isLockAlarm(id))) return this.#requireNoAlarms();
    const checkRelease = releaseChecker(this.#deps);
    const before = await this.#withLock(() => this.#checkAndCompact(checkRelease));
    if (this.report.firstStep !== 'disarm') await this.#defragment(before, checkRelease);
    if (isDryRun) return;
    requireKnownLearners(this.#directory);
    const result = await this.#withLock(() => this.#disarm(before));
    await this.#requireNoAlarms();
    this.#deps.onProgress({ kind: 'disarmed', ...result });
  }

  async #defragment(before: Space, checkRelease: CheckRelease): Promise<void> {
    const { isDryRun } = this.#options;
    const options = { thresholds: noThresholds, movesLeader: true, waitBetweenMs: 0, isDryRun };
    const { report, failure } = await defragment(
      this.#deps,
      clusterQueue(this.#deps, this.#directory),
      options,
      checkRelease,
    );
    this.report = { ...this.report, defrag: report };
    // Some members can be defragmented only from other hosts, so their size is unknown and the alarm must stay. If the
    // members defragmented from here are still full, report that first instead of sending the user to the other hosts.
    if (failure instanceof OperationError && failure.reason === 'out-of-reach') {
      const { usage } = await measureSpace(this.#deps, this.#directory, before);
      const done = usage.filter(({ id }) => report.members.some((each) => each.id === id && each.result === 'done'));
      requireSpace(done, this.#options);
    }
    if (failure !== undefined) throw failure;
  }

  /** Runs a step under the defrag lock, because a member cannot be measured while another run defragments it. */
  async #withLock<Result>(step: () => Promise<Result>): Promise<Result> {
    await using _lock = this.#options.isDryRun ? undefined : await requireLock(this.#deps, this.#directory);
    return await step();
  }

  async #checkAndCompact(checkRelease: CheckRelease): Promise<Space> {
    const { access, signal, timeoutMs = Infinity, onProgress } = this.#deps;
    const { keep, maxUsage, isDryRun, room } = this.#options;
    await waitForHealthyCluster(this.#deps, this.#directory);
    const space = await measureSpace(this.#deps, this.#directory);
    onProgress({ kind: 'measured', alarms: this.report.alarms, space });
    requireLearnerSpace(space.usage, maxUsage);
    if (room !== undefined) requireRoom(space.usage, room.neededBytes);
    const mayKeepHistory = room === undefined && !this.#directory.remote?.states.length;
    const firstStep = mayKeepHistory ? await firstNeededStep(this.#deps, space, maxUsage) : 'compact';
    this.report = { ...this.report, firstStep };
    if (firstStep !== 'compact') onProgress({ kind: 'history-kept', firstStep });
    if (firstStep === 'disarm') return space;
    for (const { status } of space.states) await checkRelease({ status });
    const outlook = room === undefined ? await findOutlook(this.#deps, space.states) : undefined;
    if (outlook !== undefined) this.report = { ...this.report, outlook };
    if (firstStep === 'defragment') return space;
    if (isDryRun) {
      onProgress({ kind: 'compacted', revision: (await latestRevision(access)) - keep });
      return space;
    }
    const bounds = () => ({ deadline: Deadline.after(timeoutMs), signal });
    const revision =
      room === undefined
        ? await compactLatest(access, { keep, physical: true }, bounds)
        : await compactTo(access, { revision: room.compactTo, physical: true }, bounds);
    this.report = { ...this.report, compactedRevision: revision };
    onProgress({ kind: 'compacted', revision });
    await waitUntilCompacted(this.#deps, this.#directory, revision, bounds);
    return space;
  }

  async #disarm(before: Space): Promise<{ alarms: readonly ActiveAlarm[]; space: Space }> {
    const space = await measureSpace(this.#deps, this.#directory, before);
    this.report = { ...this.report, usage: space.usage };
    requireSpace(space.usage, this.#options);
    // List the alarms again: other members may have raised NOSPACE too before the space was freed.
    const alarms = (await this.#listAlarms()).filter(({ id }) => !isLockAlarm(id));
    const { maintenance } = await this.#deps.access.client();
    const disarmed: bigint[] = [];
    this.report = { ...this.report, disarmed };
    for (const { id, alarm } of alarms) {
      const request = { action: AlarmRequest_AlarmAction.DEACTIVATE, memberID: id, alarm };
      await maintenance.alarm(request, requestBounds(this.#deps));
      disarmed.push(id);
    }
    return { alarms, space };
  }

  async #requireNoAlarms(): Promise<void> {
    if ((await this.#listAlarms()).length === 0) return;
    // Wait for the defrag lock first. Other runs may use an alarm as their lock, and remove that alarm when they
    // finish.
    const alarms = (await this.#withLock(() => this.#listAlarms())).filter(({ id }) => !isLockAlarm(id));
    if (alarms.length > 0) throw new OperationError('raised-again', `${alarmNames(alarms)} raised NOSPACE again`);
  }

  async #listAlarms(): Promise<readonly ActiveAlarm[]> {
    const { maintenance } = await this.#deps.access.client();
    const { alarms } = await maintenance.alarm({}, requestBounds(this.#deps));
    const found = alarms.map(({ memberID: id, alarm }) => {
      const name = isLockAlarm(id) ? LOCK_ALARM_NAME : this.#directory.members.find(({ ID }) => ID === id)?.name;
      return { member: name || formatId(id), id, alarm };
    });
    const corrupt = found.find(({ alarm }) => alarm === AlarmType.CORRUPT);
    if (corrupt === undefined) return found;
    const isMember = this.#directory.members.some(({ ID }) => ID === corrupt.id);
    throw corruptError(corrupt, isMember);
  }
}
