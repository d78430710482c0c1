import { etcdctl, etcdutl } from '../../../base/index.ts';
import { span } from '../line.ts';
import { TextView } from '../view.ts';

const KEYS = {
  'up down j k': 'move',
  'pgup pgdn space': 'move by a page',
  'home end g G': 'go to the first or last line',
  'enter right l': 'open a prefix or a key',
  'left esc h': 'go back',
  '/': 'search the keys below the prefix, or find text (n: next)',
  s: 'show or hide sizes; reads all values below the prefix',
  H: 'show the history of a key',
  x: 'show or hide a secret value',
  f: "show or hide an object's managedFields",
  y: "copy a value to the terminal's clipboard (OSC 52)",
  S: 'save a value as a new file',
  w: 'show live changes (not for snapshots or with --rev)',
  m: "show the members and doctor's findings (not for snapshots)",
  r: 'reload, and measure sizes again',
  'q ctrl-c': 'quit',
};

export class HelpView extends TextView {
  readonly title = 'Help';
  readonly hints = 'The browser never changes any key.';

  command(): string {
    return this.host.source.file === undefined ? etcdctl`help browse` : etcdutl`help snapshot browse`;
  }

  protected async fetch(): Promise<void> {
    this.setText(Object.entries(KEYS).map(([keys, action]) => [span(keys.padEnd(17), 'cyan'), span(action)]));
  }
}
