/** Turns advice into text. Each command line has its own adviser, which learns how its commands connect. */
import type { Advice, Message } from '../../base/index.ts';
import {
  adviceText,
  flagsForV3,
  messageText,
  type PrintedConnection,
  type Printing,
  type Span,
  spansOf,
} from '../../base/advice/render.ts';

export type AdviceText = (value: Advice) => string;

/** An example shows the form of a command, and has no connection. */
export const exampleText: AdviceText = (example) => adviceText(example, {});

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

  /** Returns the flags that the words after `etcdctl` need to get v3 on this host. */
  readonly flagsForV3 = (words: readonly string[]): string[] => flagsForV3(words, this);

  readonly messageText = (message: Message): string => messageText(message, this);
}
