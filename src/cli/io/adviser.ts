/** Turns advice into text, with the facts that its suggested commands need. An adviser never changes. */
import { type Advice, bare, joinAdvice, type Message } from '../../base/index.ts';
import {
  adviceText,
  flagsForV3,
  messageText,
  type PrintedConnection,
  type Printing,
  type Span,
  spansOf,
  WITHOUT_TARGET,
} from '../../base/advice/render.ts';

export type AdviceText = (value: Advice) => string;

/** An example shows the form of a command, and has no connection. */
export const exampleText: AdviceText = (example) => adviceText(example, {});

/** Formats an example that must not be pasted as it is, because it would reach another cluster than the failed line. */
export const exampleWithoutTarget: AdviceText = (example) =>
  exampleText(example).replace(/\betcdctl(?= )/g, WITHOUT_TARGET.join(' '));

interface Facts extends Omit<Printing, 'connection'> {
  /** A command that prints no advice never calls this function. */
  readonly findConnection?: (() => PrintedConnection) | undefined;
}

export class Adviser {
  readonly #facts: Facts;

  constructor(facts: Facts = {}) {
    this.#facts = facts;
  }

  with(facts: Facts): Adviser {
    return new Adviser({ ...this.#facts, ...facts });
  }

  get printing(): Printing {
    return { ...this.#facts, connection: this.#facts.findConnection?.() };
  }

  readonly text: AdviceText = (value) => adviceText(value, this.printing);

  readonly spans = (value: Advice): Span[] => spansOf(value, this.printing);

  readonly messageText = (message: Message): string => messageText(message, this.printing);

  /** Returns the flags that the words after `etcdctl` need to get v3 on this host. */
  readonly flagsForV3 = (words: readonly string[]): string[] => flagsForV3(words, this.#facts);

  /** Returns advice whose commands keep the facts of this adviser, whichever adviser prints them later. */
  readonly fixed = (value: Advice): Advice =>
    joinAdvice(
      this.spans(value).map(({ text, command }) => (command ? { ...bare(command.line), form: command.form } : text)),
    );
}
