import type { LogEvent, LogSink } from '../base/index.ts';

const KEPT = 200;
const SHOWN = 8;

/** Keeps the members' latest log events for error messages, and passes each event on. */
export class RecentLog {
  readonly #next: LogSink;
  #events: LogEvent[] = [];

  constructor(next: LogSink) {
    this.#next = next;
  }

  /** Returns a log sink for one member, which adds the member's name to each event. */
  sinkFor(member: string): LogSink {
    return ({ level, message, fields }) => {
      const event: LogEvent = { level, message, fields: { member, ...fields } };
      this.#events.push(event);
      if (this.#events.length > 2 * KEPT) this.#events = this.#events.slice(-KEPT);
      this.#next(event);
    };
  }

  events(): readonly LogEvent[] {
    return this.#events.slice(-KEPT);
  }

  /**
   * Returns the latest events, oldest first, as the cause of an error: test runners print it below the error. Contains
   * only warnings and errors if there are any.
   */
  asCause(): Error {
    const grave = this.#events.filter(({ level }) => level === 'warn' || level === 'error');
    const shown = (grave.length > 0 ? grave : this.#events).slice(-SHOWN);
    const lines = shown.map((event) => `${event.level}: ${event.message}${fieldsText(event)}`);
    const error = new Error(['the latest log events of the members:', ...lines].join('\n  '));
    // `sandbox` prints these lines as the details of its error.
    return Object.defineProperty(error, 'logLines', { value: lines });
  }
}

function fieldsText({ fields }: LogEvent): string {
  const words = Object.entries(fields).map(([name, value]) => `${name}=${String(value)}`);
  return words.length > 0 ? ` (${words.join(', ')})` : '';
}
