/** Keeps track of the faults that a sequence has caused and cured. It knows only the steps, and never looks at doctor. */
import { type Fault, MIN_LOOP, type Setup, type Truth } from './truth.ts';

/** The manual promises that no loop counts as over before etcd has run for a minute. */
const MIN_UPTIME_MS = 60_000;

export type Books = Omit<Truth, 'serves' | 'writes' | 'hasAlarm' | 'countedEnds' | 'lacksRecords'>;

export class Ledger {
  process: Truth['process'] = 'down';
  readonly standing = new Set<Fault>();
  readonly happened = new Set<Fault>();
  readonly #logged = new Set<Fault>();
  readonly #recent = new Set<Fault>();
  readonly #hasSystemdLines: boolean;
  #recentCrashes = 0;
  #anonymousStops = 0;
  /** For each unplanned end of the present series, whether the log still has its run. */
  #series: boolean[] = [];
  #isRunLogged = true;
  #startMs = 0;

  constructor({ wrapper }: Setup) {
    this.#hasSystemdLines = wrapper === 'systemd';
  }

  /** Whether the member can take another fault. A loop does not keep it from that. */
  get isHealthy(): boolean {
    return this.standing.size === 0;
  }

  get #isLooping(): boolean {
    const mayBeOver = this.process === 'running' && Date.now() - this.#startMs >= MIN_UPTIME_MS;
    return this.#series.length >= MIN_LOOP && !mayBeOver;
  }

  cause(...faults: Fault[]): void {
    for (const set of [this.standing, this.happened, this.#logged, this.#recent])
      for (const fault of faults) set.add(fault);
  }

  cure(...faults: Fault[]): void {
    for (const fault of faults) this.standing.delete(fault);
  }

  /** @param startMs a time before the process was started */
  noteStart(startMs: number): void {
    // A start that succeeds ends a series of failed starts, but no series of kills.
    if (!this.standing.has('kill')) this.#series = [];
    this.cure('stop', 'kill', 'port', 'flag', 'pre-start');
    this.process = 'running';
    this.#startMs = startMs;
    this.#isRunLogged = true;
  }

  /** @param process `stopping` if the shutdown has only begun */
  noteStop(process: 'stopping' | 'down'): void {
    if (this.#hasSystemdLines) this.#recentCrashes = 0;
    else if (this.process === 'running') this.#anonymousStops++;
    this.process = process;
    this.#series = [];
  }

  noteKill(): void {
    if (this.#series.length >= MIN_LOOP && !this.#isLooping) this.#series = [];
    if (++this.#recentCrashes >= MIN_LOOP) this.happened.add('loop');
    this.#noteEnd('kill', this.#isRunLogged || this.#hasSystemdLines);
  }

  noteFailedStart(fault: Fault): void {
    this.#noteEnd(fault, true);
  }

  #noteEnd(fault: Fault, isLogged: boolean): void {
    this.process = 'down';
    this.cause(fault);
    if (this.#series.push(isLogged) >= MIN_LOOP) this.happened.add('loop');
  }

  noteRotation(): void {
    this.#logged.clear();
    this.#series.fill(false);
    this.#isRunLogged = false;
  }

  noteWait(): void {
    this.#recent.clear();
    this.#recentCrashes = 0;
    this.#series = [];
  }

  get books(): Books {
    const withLoop = (faults: Set<Fault>, hasLoop: boolean): Fault[] => (hasLoop ? [...faults, 'loop'] : [...faults]);
    return {
      process: this.process,
      standing: withLoop(this.standing, this.#isLooping),
      happened: [...this.happened],
      logged: withLoop(this.#logged, this.#series.filter(Boolean).length >= MIN_LOOP),
      recent: [...this.#recent],
      recentCrashes: this.#recentCrashes,
      anonymousStops: this.#anonymousStops,
    };
  }
}
