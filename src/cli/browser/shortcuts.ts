interface Shortcut {
  /** The keys, as the help shows them. */
  readonly keys: string;
  readonly action: string;
  /** Where a shortcut works, if it does not work on every screen. It completes a sentence that begins with its key. */
  readonly only?: string;
}

export const SHORTCUTS: readonly Shortcut[] = [
  { keys: 'up down j k', action: 'move' },
  { keys: 'pgup pgdn space', action: 'move by a page' },
  { keys: 'home end g G', action: 'go to the first or last line' },
  { keys: 'enter right l', action: 'open a prefix or a key', only: 'opens the selected line of a list' },
  { keys: 'left esc h', action: 'go back', only: 'goes back, but this is the top level' },
  { keys: '/', action: 'search the keys below the prefix, or find text', only: 'works in a list of keys or a text' },
  { keys: 'n', action: 'find the text again', only: 'works in a text, after a search with /' },
  { keys: 's', action: 'show or hide sizes; reads all values below the prefix', only: 'works in a level of keys' },
  { keys: 'H', action: 'show the history of a key or a prefix', only: 'works on a key or a prefix' },
  { keys: 'x', action: 'show or hide a secret value', only: 'works on a value that may be a secret' },
  { keys: 'f', action: "show or hide an object's managedFields", only: 'works on a shown object with managedFields' },
  { keys: 'y', action: "copy a value to the terminal's clipboard (OSC 52)", only: 'works on the value of a key' },
  { keys: 'S', action: 'save a value as a new file', only: 'works on the value of a key' },
  {
    keys: 'w',
    action: 'show who writes what (not for snapshots or with --rev)',
    only: "works in a list of a cluster's current keys",
  },
  { keys: 'b', action: 'group the writes by something else', only: 'works in the live view, which w opens' },
  {
    keys: 'm',
    action: "show the members and doctor's findings (not for snapshots)",
    only: 'opens the members of a cluster from the other screens',
  },
  { keys: 'r', action: 'reload, measure sizes again, or count writes from now' },
  { keys: 'q ctrl-c', action: 'quit' },
];

/** Explains why a key did nothing on the current screen. */
export function whyUnused(key: string): string {
  const name = key === 'return' ? 'enter' : key;
  const only = SHORTCUTS.find(({ keys }) => keys.split(' ').includes(name))?.only;
  return only === undefined ? `${name} does nothing here.` : `${name} ${only}.`;
}
