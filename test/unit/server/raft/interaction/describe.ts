// The text forms of raft's messages and state in the transcripts.
import { quote } from '../../../../../src/base/index.ts';
import { asV2, decodeConfChange } from '../../../../../src/server/raft/confchange/index.ts';
import { describeConfState } from '../../../../../src/server/raft/describe.ts';
import type { Message } from '../../../../../src/server/raft/message.ts';
import { sortedIds } from '../../../../../src/server/raft/quorum/index.ts';
import type { Ready } from '../../../../../src/server/raft/ready.ts';
import { hex, ROLE_TEXT } from '../../../../../src/server/raft/text.ts';
import { formatProgress, type ProgressMap } from '../../../../../src/server/raft/tracker/index.ts';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  type ConfChangeSingle,
  type ConfChangeType,
  EMPTY_HARD_STATE,
  type Entry,
  type HardState,
  NONE,
  type ReadState,
  sameHardState,
  type Snapshot,
  type SoftState,
} from '../../../../../src/server/raft/types.ts';

const CHANGE_LETTERS: Readonly<Record<ConfChangeType, string>> = {
  ConfChangeAddNode: 'v',
  ConfChangeAddLearnerNode: 'l',
  ConfChangeRemoveNode: 'r',
  ConfChangeUpdateNode: 'u',
};

export function describeHardState({ term, vote, commit }: HardState): string {
  return `Term:${term}${vote === NONE ? '' : ` Vote:${vote}`} Commit:${commit}`;
}

export function describeSoftState({ lead, role }: SoftState): string {
  return `Lead:${lead} State:${ROLE_TEXT[role]}`;
}

function describeSnapshot({ index, term, confState }: Snapshot): string {
  return `Index:${index} Term:${term} ConfState:${describeConfState(confState)}`;
}

/** For example `v1 l2 r3 u4`: 1 becomes a voter, 2 a learner, 3 is removed, 4 is updated. */
function describeChanges(changes: readonly ConfChangeSingle[]): string {
  return changes.map(({ type, nodeId }) => `${CHANGE_LETTERS[type]}${nodeId}`).join(' ');
}

/** For example `2/7 EntryNormal "data"`: term, index, type and content. */
export function describeEntry(entry: Entry): string {
  const content = describeContent(entry);
  return `${entry.term}/${entry.index} ${entry.type}${content === '' ? '' : ` ${content}`}`;
}

/** One line per entry, each with a newline at the end. */
export function describeEntries(entries: readonly Entry[]): string {
  return entries.map((entry) => `${describeEntry(entry)}\n`).join('');
}

/**
 * Formats a message without a final newline. Each response gets its own line. If there are several entries, each entry
 * does too.
 */
export function describeMessage(m: Message, indent = ''): string {
  const parts = [
    `${indent}${describeTarget(m.from)}->${describeTarget(m.to)} ${m.type} Term:${m.term} Log:${m.logTerm}/${m.index}`,
  ];
  if (m.reject) {
    parts.push(` Rejected (Hint: ${m.rejectHint})`);
  }
  if (m.commit !== 0n) {
    parts.push(` Commit:${m.commit}`);
  }
  if (m.vote !== NONE) {
    parts.push(` Vote:${m.vote}`);
  }
  const entries = m.entries.map((entry) => describeEntry(entry));
  if (entries.length === 1) {
    parts.push(` Entries:[${entries.join('')}]`);
  } else if (entries.length > 1) {
    parts.push(` Entries:[\n${entries.map((entry) => `${indent}  ${entry}\n`).join('')}${indent}]`);
  }
  if (m.snapshot !== undefined && m.snapshot.index !== 0n) {
    parts.push(`\n${indent}  Snapshot: ${describeSnapshot(m.snapshot)}`);
  }
  if (m.responses.length > 0) {
    const responses = m.responses.map((response) => `${describeMessage(response, `${indent}  `)}\n`);
    parts.push(` Responses:[\n${responses.join('')}${indent}]`);
  }
  return parts.join('');
}

/** The non-empty parts of a Ready, each on its own lines. */
export function describeReady(ready: Ready): string {
  const parts: string[] = [];
  if (ready.softState !== undefined) {
    parts.push(`${describeSoftState(ready.softState)}\n`);
  }
  if (ready.hardState !== undefined && !sameHardState(ready.hardState, EMPTY_HARD_STATE)) {
    parts.push(`HardState ${describeHardState(ready.hardState)}\n`);
  }
  if (ready.readStates.length > 0) {
    parts.push(`ReadStates [${ready.readStates.map(describeReadState).join(' ')}]\n`);
  }
  if (ready.entries.length > 0) {
    parts.push(`Entries:\n${describeEntries(ready.entries)}`);
  }
  if (ready.snapshot !== undefined) {
    parts.push(`Snapshot ${describeSnapshot(ready.snapshot)}\n`);
  }
  if (ready.committedEntries.length > 0) {
    parts.push(`CommittedEntries:\n${describeEntries(ready.committedEntries)}`);
  }
  if (ready.messages.length > 0) {
    parts.push(`Messages:\n${ready.messages.map((m) => `${describeMessage(m)}\n`).join('')}`);
  }
  return parts.length === 0 ? '<empty Ready>' : `Ready MustSync=${ready.mustSync}:\n${parts.join('')}`;
}

function describeContent(entry: Entry): string {
  const change = decodeConfChange(entry);
  return change === undefined ? quote(entry.data) : describeChanges(asV2(change).changes);
}

function describeReadState({ index, context }: ReadState): string {
  return `{${index} [${context.join(' ')}]}`;
}

function describeTarget(id: bigint): string {
  if (id === APPEND_THREAD) {
    return 'AppendThread';
  }
  if (id === APPLY_THREAD) {
    return 'ApplyThread';
  }
  return id === NONE ? 'None' : hex(id);
}

/** One line per member, in the order of their ids. */
export function formatProgressMap(progress: ProgressMap): string {
  return sortedIds(progress.keys())
    .map((id) => {
      const pr = progress.get(id);
      return pr === undefined ? '' : `${id}: ${formatProgress(pr)}\n`;
    })
    .join('');
}
