import { expect, it } from 'vitest';
import { CheckpointFile } from '../../../../src/operations/mirror/checkpoint.ts';
import { MemoryFiles } from '../../../support/fakes/memory-files.ts';

it.each([2n, undefined])(
  'a checkpoint with the destination revision %s is read back with each number in its own field',
  (destRevision) => {
    const file = new CheckpointFile(new MemoryFiles(), '/checkpoint');
    const identity = { source: 'a', destination: 'b', prefix: 'c', dest_prefix: 'd' };
    const checkpoint = {
      revision: 1n,
      destRevision,
      source: { revision: 3n, indexLead: 4n },
      destination: { revision: 5n, indexLead: -6n },
    };
    file.write(identity, checkpoint);
    expect(file.read(identity)).toEqual(checkpoint);
  },
);
