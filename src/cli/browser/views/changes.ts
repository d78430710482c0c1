import { type Advice, childController, etcdctl, printable } from '../../../base/index.ts';
import { counted } from '../../../base/text/plural.ts';
import type { WatchSpec } from '../../../client/index.ts';
import { decoderForAny } from '../../../ecosystem/kubernetes/index.ts';
import { describeWrite } from '../../../operations/write-counts/index.ts';
import { WatchCreateRequest_FilterType as Filter } from '../../../protocol/wire/index.ts';
import type { Activity, Change } from '../activity.ts';
import { type Line, span } from '../line.ts';
import { rankingLines } from '../ranking-lines.ts';
import { idOf, type LiveSource } from '../source.ts';
import type { Size } from '../terminal.ts';
import { errorText, type Host } from '../view.ts';
import { type Grouping, WriteLog } from '../write-log.ts';
import { ChangeListView } from './change-list.ts';

/** The ranking leaves this many rows to the list of changes. */
const MIN_CHANGE_ROWS = 4;

/** The groupings in the order in which `b` shows them. `level` is the first level at which the written keys differ. */
const GROUPINGS = ['prefix', 'manager', 'kind', 'namespace', 'key', 'level'] as const;

const timeOf = (atMs: number): string => new Date(atMs).toTimeString().slice(0, 8);

/** Ranks the writes below a prefix, as `top --by=writes` does, above a live list of changes. */
export class ChangesView extends ChangeListView<Change> {
  readonly title: string;
  readonly #cluster: LiveSource;
  readonly #activity: Activity;
  readonly #prefix: Uint8Array;
  #log: WriteLog;
  #grouping: (typeof GROUPINGS)[number] = 'prefix';
  /** The first count includes the changes that the browser had seen before this view was opened. */
  #firstChange: Change | undefined;
  /** The error that has ended the current count. */
  #failure: string | undefined;
  /** The error that ended the previous count. */
  #restartReason: string | undefined;

  constructor(host: Host, cluster: LiveSource, activity: Activity, prefix: Uint8Array) {
    super(host);
    this.title = `Changes of ${printable(prefix) || 'all keys'}`;
    this.#cluster = cluster;
    this.#activity = activity;
    this.#prefix = prefix;
    this.#firstChange = activity.firstOfWatch(idOf(prefix));
    this.#log = new WriteLog(prefix, host.source.delimiter, Date.now());
  }

  override get hints(): string {
    return `b by ${this.#nextGrouping}  r count from now  ${super.hints}`;
  }

  override get watchedPrefix(): Uint8Array {
    return this.#prefix;
  }

  command(): Advice {
    const { groupBy, depth } = this.#groupingOptions;
    const { source, encryptionConfig } = this.host;
    const delimiter = idOf(source.delimiter) === '/' ? undefined : Buffer.from(source.delimiter).toString();
    const flags = {
      groupBy: this.#grouping === 'prefix' ? undefined : groupBy.join(),
      depth: depth || undefined,
      delimiter: groupBy.includes('prefix') ? delimiter : undefined,
      encryptionConfig,
    };
    return etcdctl`top --by=writes --for=30s ${flags} ${this.#prefix.length === 0 ? [] : [this.#prefix]}`;
  }

  lines({ width, height }: Size): Line[] {
    const { problem } = this.#activity;
    if (problem !== undefined) {
      this.changes = [];
      return [[span(`Cannot watch: ${problem}`, 'red')]];
    }
    // The list stops updating while an older change is selected.
    const isPaused = this.scroll.position > 0;
    if (!isPaused) this.changes = this.#activity.recent(idOf(this.#prefix));
    const { sinceMs } = this.#log;
    const seconds = Math.max(1, (Date.now() - sinceMs) / 1000);
    const ranking = this.#log.ranking(this.#groupingOptions);
    const { puts, deletes, unchanged } = ranking.total;
    const writes = puts + deletes;
    const summary = `${counted(writes, 'write')} since ${timeOf(sinceMs)}, ${(writes / seconds).toFixed(1)} writes/s`;
    const remarks = this.#restartReason ? [[span(`Counting again: ${this.#restartReason}`, 'yellow')]] : [];
    const head = [
      [span(summary + (unchanged > 0 ? `, ${unchanged} of them unchanged` : ''))],
      ...remarks,
      ...rankingLines(ranking, seconds, { width, height: height - 2 - remarks.length - MIN_CHANGE_ROWS }),
      [span(isPaused ? 'Paused. Press g to follow again.' : '', 'yellow')],
    ];
    return [...head, ...this.changeLines({ width, height: height - head.length }, ({ atMs }) => `${timeOf(atMs)} `)];
  }

  override onKey(key: string): boolean {
    if (key !== 'b') return super.onKey(key);
    this.#grouping = this.#nextGrouping;
    return true;
  }

  /** Leaves out the groupings that would put all writes into one nameless group. */
  get #nextGrouping(): (typeof GROUPINGS)[number] {
    const { hasObjects, hasKinds } = this.#log;
    const isUseful = { prefix: true, manager: hasObjects, kind: hasKinds, namespace: hasKinds, key: true, level: true };
    return GROUPINGS.slice(GROUPINGS.indexOf(this.#grouping) + 1).find((name) => isUseful[name]) ?? 'prefix';
  }

  get #groupingOptions(): Grouping {
    const grouping = this.#grouping;
    if (grouping === 'level') return { groupBy: ['prefix'], depth: this.#log.firstDepth };
    return { groupBy: grouping === 'prefix' && this.#log.hasObjects ? ['manager', 'prefix'] : [grouping], depth: 0 };
  }

  /**
   * Starts a new count, and returns when the server has created its watches. The count has watches of its own, because
   * finding a manager needs the previous value, which would double the traffic of all other screens.
   */
  protected async fetch(signal: AbortSignal): Promise<void> {
    const seen = this.#firstChange;
    this.#firstChange = undefined;
    // If the prefix is quiet and the cluster is busy, that change may be too many revisions ago.
    const first = seen && (await this.#cluster.isGentleToWatch(this.#prefix, seen.revision, signal)) ? seen : undefined;
    signal.throwIfAborted();
    this.#restartReason = this.#failure;
    this.#failure = undefined;
    const log = new WriteLog(this.#prefix, this.host.source.delimiter, first?.atMs ?? Date.now());
    this.#log = log;
    const decode = await decoderForAny(this.host.encryption);
    const stop = childController(signal);
    const count = async (spec: Pick<WatchSpec, 'prevKv' | 'filters'>, onUpdate: () => void): Promise<void> => {
      const options = { startRevision: first?.revision ?? 0n, ...spec };
      for await (const events of this.#cluster.watch(this.#prefix, stop.signal, options)) {
        for (const { kv, prev_kv } of events) if (kv) log.add(describeWrite(kv, prev_kv, decode), Date.now());
        onUpdate();
      }
    };
    const start = (spec: Parameters<typeof count>[0]) =>
      new Promise<void>((resolve, reject) => {
        count(spec, resolve).then(resolve, (error: unknown) => {
          stop.abort();
          reject(error);
          if (signal.aborted) return;
          // Writes were missed, as after a compaction, so the count has to start again.
          this.#failure = errorText(error);
          this.isStale = true;
        });
      });
    // With previous values, a mass deletion would make etcd load all deleted data at once.
    await Promise.all([start({ prevKv: true, filters: [Filter.NODELETE] }), start({ filters: [Filter.NOPUT] })]);
  }
}
