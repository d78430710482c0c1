import { describe, expect, it } from 'vitest';
import { FileError } from '../../../src/base/index.ts';
import { BboltError, type BboltFault } from '../../../src/storage/bbolt/index.ts';
import { SnapshotError, type SnapshotFault } from '../../../src/offline/snapshot/index.ts';
import { WalError } from '../../../src/storage/wal/index.ts';
import { linesOf } from '../../support/advice.ts';

const snapshot = (fault: SnapshotFault) => new SnapshotError(fault, 'x');
const bbolt = (fault: BboltFault) => new BboltError(fault, 'x');
const file = (code: string, path = '/x') => new FileError('write', path, code, 'reason');

describe('a failure of the offline commands', () => {
  it.each([
    [snapshot('digest-missing'), /--skip-hash-check/],
    [snapshot('digest-wrong'), /another copy of it, .*--skip-hash-check/],
    [snapshot('exists'), /--data-dir=DIR or --wal-dir=DIR/],
    [bbolt('invalid'), /member\/snap\/db/],
    [bbolt('truncated'), /another copy/],
    [bbolt('corrupt'), /another copy.*etcdutl salvage/],
    [bbolt('checksum'), /another copy/],
    [bbolt('version-mismatch'), /no etcd writes/],
    [new WalError('torn', 'x'), /start etcd/],
    [file('EWOULDBLOCK'), /--timeout/],
    [file('ENOSPC'), /^hint: free disk space, or choose another directory$/],
    [new SnapshotError('invalid', 'x', { cause: bbolt('truncated') }), /another copy/],
  ])('the offline error %s has a hint on how to fix it', (error, hint) => {
    expect(linesOf(error)).toEqual([expect.stringMatching(hint)]);
  });

  it.each([
    snapshot('argument'),
    snapshot('invalid'),
    bbolt('argument'),
    file('ENOENT'),
    new WalError('exists', 'x'),
    new Error('x'),
    'no error at all',
    undefined,
  ])('the offline error %s has no hint', (error) => {
    expect(linesOf(error)).toEqual([]);
  });
});
