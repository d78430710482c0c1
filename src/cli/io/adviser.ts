/** The one place that prints advice. Each command line has its own adviser, which learns how its commands connect. */
import type { Advice } from '../../base/index.ts';
import { adviceText, type PrintedConnection, type Printing, type Span, spansOf } from '../../base/advice/render.ts';
import { safeFor } from './terminal-text.ts';
import { wrapHints } from './wrap-hints.ts';

export type AdviceText = (value: Advice) => string;

export interface AdviceOutput {
  readonly isTty: boolean;
  write(text: string): void;
  /** The width at which hints are broken, if a person reads this output. */
  hintWidth?(): number | undefined;
}

export class Adviser implements Printing {
  /** Set as soon as the target of the command is known. A command that prints no advice never calls it. */
  findConnection: (() => PrintedConnection) | undefined;
  launcher: readonly string[] = [];
  getsV2: Printing['getsV2'];
  readonly isAtShell: () => boolean;

  constructor(isAtShell = () => false) {
    this.isAtShell = isAtShell;
  }

  get connection(): PrintedConnection | undefined {
    return this.findConnection?.();
  }

  readonly text: AdviceText = (value) => adviceText(value, this);

  readonly spans = (value: Advice): Span[] => spansOf(value, this);

  /**
   * Writes advice as lines. At an interactive shell, hints and causes are broken between their words.
   * @param mask hides secrets
   */
  write(output: AdviceOutput, value: Advice, mask = (text: string): string => text): void {
    const columns = output.hintWidth?.();
    const shown = (text: string): string => safeFor(output, mask(text));
    if (columns === undefined) return output.write(`${shown(this.text(value))}\n`);
    const spans = this.spans(value).map((span) => ({ ...span, text: shown(span.text) }));
    output.write(`${wrapHints(spans, columns)}\n`);
  }
}
