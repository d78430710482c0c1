/**
 * What Go's etcdctl 3.7 printed for each case on a server of 3.7, after normalisation. No distribution packages 3.7
 * yet, so most machines compare with this recording. A suite has one file, and a case has one line in that file.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { suites, type SuiteName } from '../cases/index.ts';
import { nameOf, type Case } from './case.ts';
import type { Start } from './reset.ts';
import { mapTexts, type View } from './view.ts';

/** The release of Go's tools whose results are recorded. */
export const RECORDED_SERIES = '3.7';

export interface Recorded {
  readonly start: Start;
  readonly view: View;
}

/** One line of the recording. Empty aspects are left out. */
type Line = { readonly name: string } & Start & Partial<View>;

const EMPTY: View = { exitCode: 0, stdout: '', messages: [], after: '' };

export class Recording {
  readonly #suite: SuiteName;
  readonly #path: string;
  readonly #lines: Map<string, Line>;

  constructor(suite: SuiteName) {
    this.#suite = suite;
    this.#path = fileURLToPath(new URL(`../testdata/${suite.replace(' ', '-')}.jsonl`, import.meta.url));
    const texts = existsSync(this.#path) ? readFileSync(this.#path, 'utf8').trimEnd().split('\n') : [];
    this.#lines = new Map(texts.map((text): Line => JSON.parse(text)).map((line) => [line.name, line]));
  }

  /** The names of the recorded cases. */
  get names(): string[] {
    return [...this.#lines.keys()];
  }

  get(parityCase: Case): Recorded {
    const line = this.#lines.get(nameOf(parityCase));
    if (line === undefined)
      throw new Error('this case is not recorded: see docs/internals/testing.md#the-recording-of-37');
    const { name: _name, revision, term, ...aspects } = line;
    return { start: { revision, term }, view: { ...EMPTY, ...aspects } };
  }

  /** Writes the file again, in the order of the cases and without the cases that no longer exist. */
  save(parityCase: Case, { start, view }: Recorded): void {
    const { exitCode, stdout, messages, after } = view;
    const name = nameOf(parityCase);
    this.#lines.set(name, {
      name,
      ...start,
      ...(exitCode !== 0 && { exitCode }),
      ...(stdout !== '' && { stdout }),
      ...(messages.length > 0 && { messages }),
      ...(after !== '' && { after }),
    });
    const lines = suites[this.#suite].flat().flatMap((each) => this.#lines.get(nameOf(each)) ?? []);
    writeFileSync(this.#path, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  }
}

/**
 * Removes output that is stable within one run but differs between machines: the server's patch version, the reason for
 * a failed DNS lookup, and progress bar frames. For an `effectOnly` case, no output text is kept.
 */
export function portable(view: View, { effectOnly, rules }: Case, serverVersion: string): View {
  if (effectOnly) return { ...view, stdout: '', messages: [] };
  return mapTexts(withServerVersion(view, serverVersion, '<server version>'), (text) => {
    const withoutFrames = text.replace(/^\d+ \/ \d+ \[[->_]*\].*/, '<progress bar>');
    if (!rules?.includes('resolver')) return withoutFrames;
    return withoutFrames.replace(/(lookup _\S+: ).*?(?= and lookup | lookup |$)/g, '$1<cause>');
  });
}

/** Replaces the patch version, and the extra spaces that Go's protobuf library randomly adds to printed messages. */
function withServerVersion(view: View, version: string, replacement: string): View {
  return mapTexts(view, (text) =>
    text.replaceAll(version, replacement).replaceAll(/(memberID:\d+) +(?=alarm:)/g, '$1 '),
  );
}
