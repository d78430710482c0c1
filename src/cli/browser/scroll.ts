import { fit, type Line, span } from './line.ts';
import type { Size } from './terminal.ts';

/** The position in a list or a text that is longer than the screen. */
export class Scroll {
  /** The selected item of a list, or the first visible line of a text. */
  position = 0;
  #top = 0;
  #height = 1;

  /** Handles the keys of less and vi. Returns false for all other keys. */
  move(key: string, length: number): boolean {
    const page = this.#height;
    const steps: Readonly<Record<string, number>> = {
      up: -1,
      k: -1,
      down: 1,
      j: 1,
      pageup: -page,
      pagedown: page,
      ' ': page,
      home: -length,
      g: -length,
      end: length,
      G: length,
    };
    this.#moveTo(this.position + (steps[key] ?? 0), length - 1);
    return key in steps;
  }

  text(lines: readonly Line[], height: number): Line[] {
    this.#height = height;
    this.#moveTo(this.position, lines.length - height);
    return lines.slice(this.position, this.position + height);
  }

  /** Scrolls a list so that the selected item is visible, and returns the visible items. */
  visible<Item>(items: readonly Item[], height: number): Item[] {
    this.#height = height;
    this.#moveTo(this.position, items.length - 1);
    this.#top = Math.max(0, this.position - height + 1, Math.min(this.#top, this.position, items.length - height));
    return items.slice(this.#top, this.#top + height);
  }

  /**
   * Draws the visible items. The selected item gets a marker, so that it can be recognized without colours.
   * @param lineOf receives the width that the marker leaves
   */
  list<Item>(items: readonly Item[], { width, height }: Size, lineOf: (item: Item, width: number) => Line): Line[] {
    return this.visible(items, height).map((item, row) => {
      const line = lineOf(item, width - 2);
      return this.#top + row === this.position
        ? fit([span('> '), ...line], width).map(({ text }) => span(text, 'inverse'))
        : [span('  '), ...line];
    });
  }

  #moveTo(position: number, last: number): void {
    this.position = Math.max(0, Math.min(position, last));
  }
}
