import { formatSize, type KeyRange, withPrefix } from '../../base/index.ts';
import { type CostlyWatch, extendHistory, type KeyHistory } from '../../operations/history/index.ts';
import { costWarning } from '../command-parts/past-reading.ts';
import { type Line, span, wrapLine } from './line.ts';
import type { Size } from './terminal.ts';
import type { Host } from './view.ts';

export const MAX_VERSIONS = 100;

/**
 * Loads the newest changes of a range for a view. A large history takes a snapshot, so the loader shows the progress,
 * and afterwards reads only the new revisions. If only a costly watch can read the history, the loader asks first.
 */
export class HistoryLoader {
  readonly #host: Host;
  readonly #range: KeyRange;
  readonly #withPrevious: boolean;
  #known: KeyHistory | undefined;
  /** Takes the place of the view's own lines. */
  #status: readonly Line[] | undefined;
  #consent: 'asked' | 'given' | undefined;

  constructor(host: Host, range: KeyRange, withPrevious: boolean) {
    this.#host = host;
    this.#range = range;
    this.#withPrevious = withPrevious;
  }

  async load(signal: AbortSignal): Promise<KeyHistory> {
    const keys = this.#host.source.keys(signal, {
      onDownload: (done, total) =>
        this.#show([[span(`Reading a snapshot of ${formatSize(total)}: ${Math.floor((100 * done) / total)}%`, 'dim')]]),
      confirm: async (watch) => this.#requireConsent(watch),
    });
    const read = (fromRevision: bigint): Promise<KeyHistory> =>
      keys.history(this.#range, { limit: MAX_VERSIONS, withPrevious: this.#withPrevious, fromRevision });
    const known = this.#known;
    this.forget();
    try {
      const history = await (known === undefined ? read(0n) : extendHistory(known, MAX_VERSIONS, read));
      signal.throwIfAborted();
      this.#consent = undefined;
      return (this.#known = history);
    } finally {
      // After an abort, the status already belongs to the next load.
      if (!signal.aborted && this.#consent !== 'asked') this.#show(undefined);
    }
  }

  /** Makes the next load read the whole history again. */
  forget(): void {
    this.#known = undefined;
  }

  /** Returns undefined unless there is a status to show. */
  lines({ width }: Size): Line[] | undefined {
    return this.#status?.flatMap((line) => [...wrapLine(line, width)]);
  }

  /** Handles the key that allows one costly watch, and then loads the view again. Returns false for other keys. */
  takesConsent(key: string, view: { load(): void }): boolean {
    if (key !== 'Y' || this.#consent !== 'asked') return false;
    this.#consent = 'given';
    this.#show(undefined);
    view.load();
    return true;
  }

  #requireConsent(watch: CostlyWatch): void {
    const isGiven = this.#consent === 'given';
    this.#consent = isGiven ? undefined : 'asked';
    if (isGiven) return;
    const cost = costWarning(watch);
    const warning = [cost, ...(cost.details ?? [])].map((line) => [
      span(this.#host.adviceText(withPrefix(line)), 'yellow'),
    ]);
    this.#show([...warning, [], [span('Press Y to read the history anyway.')]]);
    throw new Error('the history was not read');
  }

  #show(status: readonly Line[] | undefined): void {
    this.#status = status;
    this.#host.redraw();
  }
}

/** @param noun `changes` or `versions` */
export const omittedText = ({ omitted, omitsMore }: KeyHistory, noun: string): string =>
  `${omitsMore ? 'At least ' : ''}${omitted} older ${noun} are not shown.`;
