/** Keeps the settings that etcd logs when it starts, and the addresses at which it listens. */
import type { Entry } from './entry.ts';
import { quoteLine, quoteValue } from './quote.ts';
import { fieldText } from './run-errors.ts';
import type { Run } from './log.ts';

const MAX_SETTINGS = 64;
const MAX_ADDRESSES = 8;
const SETTING_FIELD =
  /^(?:name|data-dir|wal-dir|initial-cluster(?:-state)?|(?:listen|advertise|initial-advertise)-\w+-urls)$/;
const WITH_FIELDS = /^(?:starting an etcd server|configuring \w+ listeners|now serving peer)/;
const OLD_SETTING =
  /^(?:dedicated )?(name|data dir|WAL dir|initial cluster|advertise client URLs|initial advertise peer URLs) = (\S+)/;
const PUBLISHED = /^published \{Name:\S+ ClientURLs:\[([^}]+)\]\}/;
const VARIABLE = /^recognized and used environment variable ETCD_(\w+)=(.*)/;
const LISTENER = /^(?:listening for|serving(?: insecure)?) (client|peer)(?:s| requests| traffic)(?: on ([^\s,]+))?/;

export class RunSettings {
  /** The values by the names of their flags, without dashes. */
  readonly values = new Map<string, string>();
  readonly #addresses = { client: new Set<string>(), peer: new Set<string>() };

  /** The URLs say more than the addresses, but etcd 3.3 and 3.4 log them only if they come from a variable. */
  get listeners(): Run['listeners'] {
    const at = (side: 'client' | 'peer'): string[] =>
      this.values.get(`listen-${side}-urls`)?.split(',') ?? [...this.#addresses[side]];
    return { client: at('client'), peer: at('peer') };
  }

  add({ text, fields }: Entry): void {
    if (text.startsWith('Running:') && Array.isArray(fields['args'])) this.#addArguments(fields['args'].map(fieldText));
    if (WITH_FIELDS.test(text))
      for (const [name, value] of Object.entries(fields))
        if (SETTING_FIELD.test(name)) this.#set(name, fieldText(value));
    const assignment =
      'variable-name' in fields ? ` ${fieldText(fields['variable-name'])}=${fieldText(fields['variable-value'])}` : '';
    const [, name, value] = OLD_SETTING.exec(text) ?? VARIABLE.exec(text + assignment) ?? [];
    if (name !== undefined) this.#set(name.toLowerCase().replace(/[ _]/g, '-'), value);
    // A log that begins in the middle of a start lacks the settings, but may have this line.
    if (!this.values.has('advertise-client-urls'))
      this.#set('advertise-client-urls', PUBLISHED.exec(text)?.[1]?.replaceAll(' ', ','));
    const [, side, named] = LISTENER.exec(text) ?? [];
    if (side !== 'client' && side !== 'peer') return;
    const address = named ?? fieldText(fields['address']);
    if (address !== '' && this.#addresses[side].size < MAX_ADDRESSES) this.#addresses[side].add(quoteLine(address));
  }

  #addArguments(words: readonly string[]): void {
    for (const [at, word] of words.entries()) {
      const next = words[at + 1] ?? '-';
      const [, flag, value = next.startsWith('-') ? 'true' : next] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
      if (flag !== undefined) this.#set(flag, value);
    }
  }

  #set(flag: string, value: string | undefined): void {
    if (value && this.values.size < MAX_SETTINGS) this.values.set(quoteLine(flag), quoteValue(flag, value));
  }
}
