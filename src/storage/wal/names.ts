import { join } from 'node:path';
import { type FileSystem, isMissingFile } from '../../base/index.ts';
import { isLogFileName, parseSegmentFileName } from '../schema/index.ts';
import { WalError } from './errors.ts';

/** A segment file. Its name contains its sequence number and the index of the first entry expected in it. */
export interface Segment {
  readonly path: string;
  readonly sequence: bigint;
  readonly firstIndex: bigint;
}

/** Parses a file name; returns undefined if it is not the name of a segment. */
export function parseSegment(directory: string, name: string): Segment | undefined {
  const parsed = parseSegmentFileName(name);
  return parsed && { path: join(directory, name), ...parsed };
}

/** A log has at least one segment. */
export type Segments = readonly [Segment, ...Segment[]];

/** Lists all segments, oldest first. Throws `not-found` if there is none, `gap` if one in between is missing. */
export function listSegments(files: FileSystem, directory: string): Segments {
  return unbroken(namesIn(files, directory));
}

/**
 * The segments that contain the entries after `index`: the last segment that
 * starts at or before `index`, and all later ones. Earlier segments may be missing.
 */
export function selectSegments(files: FileSystem, directory: string, index: bigint): Segments {
  const all = namesIn(files, directory);
  const from = all.findLastIndex((segment) => segment.firstIndex <= index);
  const [start, ...later] = all.slice(from);
  if (from < 0 || !start) {
    throw new WalError(
      'not-found',
      `wal: file not found which matches the snapshot index '${index}' in '${directory}'`,
    );
  }
  return unbroken([start, ...later]);
}

/** Returns the segment to which a server appends. Throws `not-found` if there is none. */
export function lastSegment(files: FileSystem, directory: string): Segment {
  const all = namesIn(files, directory);
  return all.at(-1) ?? all[0];
}

function namesIn(files: FileSystem, directory: string): Segments {
  const [first, ...rest] = files.list(directory).flatMap((name) => parseSegment(directory, name) ?? []);
  if (!first) throw new WalError('not-found', `wal: file not found: no segment in '${directory}'`);
  return [first, ...rest];
}

function unbroken(segments: Segments): Segments {
  let [previous] = segments;
  for (const segment of segments.slice(1)) {
    if (segment.sequence !== previous.sequence + 1n) {
      throw new WalError('gap', `wal: the segment before '${segment.path}' is missing`);
    }
    previous = segment;
  }
  return segments;
}

/** Whether a directory contains a log; false if the directory does not exist. */
export function logExists(files: FileSystem, directory: string): boolean {
  try {
    return files.list(directory).some(isLogFileName);
  } catch (error) {
    if (isMissingFile(error)) return false;
    throw error;
  }
}
