/** The only writer of messages to stderr. */
import { asMessage, type Detail, explained, type Message } from '../../base/index.ts';
import { type MessageLine, messageLines, type Span } from '../../base/advice/render.ts';
import type { Adviser } from './adviser.ts';
import { type Audience, showsRemarks } from './audience.ts';
import { safeFor } from './terminal-text.ts';
import { wrapHint } from './wrap-hints.ts';

/** Hides the secrets of the command line in a text. */
export type Mask = (text: string) => string;

/** How the report of an error differs from other messages. */
export interface FailureStyle {
  readonly mask?: Mask;
  /** Colours the first line. */
  readonly paint?: ((line: string) => string) | undefined;
  /** Breaks each detail into lines. By default, only hints and causes are broken, and only at an interactive shell. */
  readonly wrap?: ((spans: readonly Span[]) => string[]) | undefined;
}

const hasWarning = ({ kind, details = [] }: Message): boolean => kind === 'warning' || details.some(hasWarning);

interface Outlet {
  readonly audience: Audience;
  readonly mask: Mask | undefined;
  readonly endQuiet?: (() => void) | undefined;
}

/** The messages of `inform`, and the hints that were shown. The reporters of one command line share them. */
interface Backlog {
  readonly held: Map<string, Message>;
  readonly known: Set<string>;
  readonly hints: Set<string>;
  mode: 'holding' | 'collecting' | 'released';
}

export class Reporter {
  readonly #adviser: Adviser;
  readonly #outlet: Outlet;
  readonly #backlog: Backlog;

  constructor(
    adviser: Adviser,
    outlet: Outlet,
    backlog: Backlog = { held: new Map(), known: new Set(), hints: new Set(), mode: 'holding' },
  ) {
    this.#adviser = adviser;
    this.#outlet = outlet;
    this.#backlog = backlog;
  }

  /** @param endQuiet only given with `--quiet`: prints the output that was held back, and all later output */
  forAudience(audience: Audience, endQuiet?: () => void): Reporter {
    return new Reporter(this.#adviser, { ...this.#outlet, audience, endQuiet });
  }

  withAdviser(adviser: Adviser): Reporter {
    return new Reporter(adviser, this.#outlet, this.#backlog);
  }

  get isQuiet(): boolean {
    return this.#outlet.endQuiet !== undefined;
  }

  /** With `--quiet`, prints the usual output after all. A warning does that by itself. */
  endQuiet(): void {
    this.#outlet.endQuiet?.();
  }

  /** Writes a message immediately. */
  report(detail: Detail): void {
    this.#backlog.held.delete(JSON.stringify(detail));
    this.#write(asMessage(detail));
  }

  /** Writes a warning that every run would repeat, such as a fact about etcd's release. It does not end `--quiet`. */
  remind(detail: Detail): void {
    new Reporter(this.#adviser, { ...this.#outlet, endQuiet: undefined }, this.#backlog).report(detail);
  }

  /**
   * Writes a message that matters only if the run fails. A person sees it immediately. For a script it is held back
   * until `release`, so that a successful cron job prints nothing. The same message is written only once.
   */
  inform(detail: Detail): void {
    const { held, known, mode } = this.#backlog;
    const key = JSON.stringify(detail);
    if (known.has(key)) return;
    known.add(key);
    if (mode === 'collecting' || (mode === 'holding' && !showsRemarks(this.#outlet.audience)))
      held.set(key, asMessage(detail));
    else this.#write(asMessage(detail));
  }

  /** Writes the messages that were held back. Later messages are written immediately. */
  release(): void {
    this.#backlog.mode = 'released';
    for (const message of this.#backlog.held.values()) this.#write(message);
    this.#backlog.held.clear();
  }

  /** After a failure, nothing is held back. */
  showAll(): void {
    this.endQuiet();
    this.release();
  }

  /** Holds the messages of `inform` back from a person too, for a command that shows them in its own layout. */
  collect(): void {
    if (showsRemarks(this.#outlet.audience)) this.#backlog.mode = 'collecting';
  }

  /** Returns the messages that `collect` has held back. The caller has to show them. */
  take(): Message[] {
    if (this.#backlog.mode !== 'collecting') return [];
    const messages = [...this.#backlog.held.values()];
    this.#backlog.held.clear();
    this.#backlog.mode = 'holding';
    return messages;
  }

  /** Writes the first line of an error, and its details below it. */
  reportFailure(headline: string, details: readonly Detail[], style: FailureStyle = {}): void {
    this.#write(explained(headline, details), style);
  }

  #write(message: Message, { mask = this.#outlet.mask, paint, wrap }: FailureStyle = {}): void {
    const { stderr } = this.#outlet.audience.io;
    if (hasWarning(message)) this.endQuiet();
    const shown = (text: string): string => safeFor(stderr, mask?.(text) ?? text);
    const lines = messageLines(this.#withNewHints(message), this.#adviser.printing).flatMap((line, at) => {
      const spans = line.spans.map((span) => ({ ...span, text: shown(span.text) }));
      if (at > 0 && wrap) return wrap(spans).map((part) => line.indent + part);
      const text = this.#wrapped({ ...line, spans }) ?? shown(line.text);
      return at === 0 && paint ? paint(text) : text;
    });
    stderr.write(`${lines.join('\n')}\n`);
  }

  /** If several endpoints fail in the same way, a person sees the hint only below the first failure. */
  #withNewHints(message: Message): Message {
    if (message.details === undefined || !showsRemarks(this.#outlet.audience)) return message;
    const { hints } = this.#backlog;
    const details = message.details.filter((each) => each.kind !== 'hint' || !hints.has(JSON.stringify(each)));
    for (const each of details) if (each.kind === 'hint') hints.add(JSON.stringify(each));
    return { ...message, details };
  }

  /** A terminal would break a hint or a cause anywhere, even inside an ID to copy. */
  #wrapped({ kind, indent, spans }: MessageLine): string | undefined {
    const columns = kind === 'hint' || kind === 'cause' ? this.#outlet.audience.io.stderr.hintWidth?.() : undefined;
    return columns === undefined ? undefined : wrapHint(indent, spans, columns);
  }
}
