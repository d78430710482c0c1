/** The only writer of messages to stderr. */
import { asMessage, type Detail, explained, type Message } from '../../base/index.ts';
import { type MessageLine, messageLines, type Span } from '../../base/advice/render.ts';
import { Adviser } from './adviser.ts';
import { type Audience, isPersonAtShell, showsRemarks } from './audience.ts';
import type { Io, StartedIo } from './io.ts';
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

export class Reporter {
  readonly #audience: Audience;
  readonly #adviser: Adviser;
  readonly #mask: Mask;
  readonly #held = new Map<string, Message>();
  readonly #known = new Set<string>();
  #isHolding = true;
  #isCollecting = false;

  constructor(audience: Audience, adviser: Adviser, mask: Mask) {
    this.#audience = audience;
    this.#adviser = adviser;
    this.#mask = mask;
  }

  /** Returns the reporter of the same command line for another audience. */
  forAudience(audience: Audience): Reporter {
    return new Reporter(audience, this.#adviser, this.#mask);
  }

  /** Writes a message immediately. */
  report(detail: Detail): void {
    this.#held.delete(JSON.stringify(detail));
    this.#write(asMessage(detail));
  }

  /**
   * Writes a message that matters only if the run fails. A person sees it immediately. For a script it is held back
   * until `release`, so that a successful cron job prints nothing. The same message is written only once.
   */
  inform(detail: Detail): void {
    const key = JSON.stringify(detail);
    if (this.#known.has(key)) return;
    this.#known.add(key);
    if (this.#isHolding && (this.#isCollecting || !showsRemarks(this.#audience)))
      this.#held.set(key, asMessage(detail));
    else this.#write(asMessage(detail));
  }

  /** Writes the messages that were held back. Later messages are written immediately. */
  release(): void {
    this.#isHolding = false;
    for (const message of this.#held.values()) this.#write(message);
    this.#held.clear();
  }

  /** Holds the messages of `inform` back from a person too, for a command that shows them in its own layout. */
  collect(): void {
    this.#isCollecting = showsRemarks(this.#audience);
  }

  /** Returns the messages that `collect` has held back. The caller has to show them. */
  take(): Message[] {
    const messages = this.#isCollecting ? [...this.#held.values()] : [];
    if (this.#isCollecting) this.#held.clear();
    this.#isCollecting = false;
    return messages;
  }

  /** Writes the first line of an error, and its details below it. */
  reportFailure(headline: string, details: readonly Detail[], style: FailureStyle = {}): void {
    this.#write(explained(headline, details), style);
  }

  #write(message: Message, { mask = this.#mask, paint, wrap }: FailureStyle = {}): void {
    const { stderr } = this.#audience;
    if (hasWarning(message)) this.#audience.endQuiet?.();
    const shown = (text: string): string => safeFor(stderr, mask(text));
    const lines = messageLines(message, this.#adviser).flatMap((line, at) => {
      const spans = line.spans.map((span) => ({ ...span, text: shown(span.text) }));
      if (at > 0 && wrap) return wrap(spans).map((part) => line.indent + part);
      const text = this.#wrapped({ ...line, spans }) ?? shown(line.text);
      return at === 0 && paint ? paint(text) : text;
    });
    stderr.write(`${lines.join('\n')}\n`);
  }

  /** A terminal would break a hint or a cause anywhere, even inside an ID to copy. */
  #wrapped({ kind, indent, spans }: MessageLine): string | undefined {
    const columns = kind === 'hint' || kind === 'cause' ? this.#audience.stderr.hintWidth?.() : undefined;
    return columns === undefined ? undefined : wrapHint(indent, spans, columns);
  }
}

export function withReporter(io: StartedIo, mask: Mask = (text) => text): Io {
  const adviser = new Adviser(() => isPersonAtShell(io));
  return { ...io, adviser, reporter: new Reporter(io, adviser, mask) };
}
