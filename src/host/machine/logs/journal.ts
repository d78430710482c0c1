/** Asks systemd and its journal about the units of a node. */
import { join } from 'node:path';
import { isObject } from '../../../base/is-object.ts';
import type { JsonObject } from '../../../base/text/parse-json.ts';
import { attempt } from '../../../base/index.ts';
import { textAt } from '../../../ecosystem/kubernetes/fields.ts';
import { below, hasFile, namesIn } from '../files/node-root.ts';
import { LAST_LINES } from './found-logs.ts';
import type { SystemTools } from './system-tools.ts';

export interface JournalEntry {
  readonly timeMs: number;
  readonly message: string;
  /** The ID and the name of the process that has written the entry. */
  readonly pid?: string;
  readonly program?: string;
}

const MAX_ENTRIES = 1000;
const VOLATILE = '/run/log/journal';
const PERSISTENT = '/var/log/journal';

export const entriesIn = (json: Buffer): JournalEntry[] =>
  json
    .toString()
    .split('\n')
    .flatMap((line) => {
      const entry = attempt((): JsonObject => JSON.parse(line));
      if (!isObject(entry)) return [];
      const timeMs = Number(textAt(entry, '__REALTIME_TIMESTAMP')) / 1000;
      return { timeMs, message: textAt(entry, 'MESSAGE'), pid: textAt(entry, '_PID'), program: textAt(entry, '_COMM') };
    });

export class Journal {
  readonly #root: string;
  readonly #tools: SystemTools;

  /** @param root the directory that stands for the node's `/`; empty for this machine's */
  constructor(root: string, tools: SystemTools) {
    this.#root = root;
    this.#tools = tools;
  }

  /**
   * Returns the last entries that match, with a line of JSON for each entry. The text forms lack the priority, which is
   * the only sign of an error in the lines of etcd 3.3 and 3.4.
   */
  async json(matches: readonly string[], lines: number = LAST_LINES): Promise<Buffer> {
    if (!hasFile(this.#root, VOLATILE) && !hasFile(this.#root, PERSISTENT)) return Buffer.alloc(0);
    const place = this.#root === '' ? [] : [`--directory=${this.#folder()}`];
    return this.#tools('journalctl', ['--quiet', '--all', '--output=json', `--lines=${lines}`, ...place, ...matches]);
  }

  /**
   * Returns the folder to which the node's journald writes. With `--root`, the journalctl of CentOS 7 would read this
   * machine's journal instead. journald empties the volatile folder when it starts to use the persistent folder.
   */
  #folder(): string {
    const volatile = below(this.#root, VOLATILE);
    const isInUse = attempt(() => namesIn(volatile).some((id) => namesIn(join(volatile, id)).length > 0)) === true;
    return isInUse || !hasFile(this.#root, PERSISTENT) ? volatile : below(this.#root, PERSISTENT);
  }

  /** Returns no entries if the journal cannot be read. */
  async entries(...matches: readonly string[]): Promise<JournalEntry[]> {
    return entriesIn(await this.json(matches, MAX_ENTRIES).catch(() => Buffer.alloc(0)));
  }

  /** Returns no properties if systemd cannot be asked. With `--local-root`, systemctl would ask the wrong systemd. */
  async properties(unit: string, ...names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    if (this.#root !== '' || !hasFile(this.#root, '/run/systemd/system')) return new Map();
    const output = await this.#tools('systemctl', ['show', `--property=${names.join(',')}`, '--', unit]).catch(
      () => '',
    );
    return new Map([...output.toString().matchAll(/^(\w+)=(.*)$/gm)].map(([, name = '', value = '']) => [name, value]));
  }
}
