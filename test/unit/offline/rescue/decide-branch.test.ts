// @also mutation
import { describe, expect, it } from 'vitest';
import {
  type BranchDecision,
  type BranchEvidence,
  decideBranch,
} from '../../../../src/offline/rescue/log/decide-branch.ts';

const PLAIN: BranchEvidence = {
  record: 'none',
  comparisons: 'hold',
  dependsOnLostRecord: false,
  putsOnlyNewKeys: false,
  lacksRevision: false,
};
const LOST = { dependsOnLostRecord: true } as const;
/** A creation of a key, for which no revision is left. */
const SURPLUS = { ...LOST, putsOnlyNewKeys: true, lacksRevision: true } as const;

describe('decideBranch', () => {
  it.each<[string, Partial<BranchEvidence>, BranchDecision['branch'], BranchDecision['basis'], boolean]>([
    ['its comparisons hold', {}, 'success', 'evidence', false],
    ['its comparisons fail', { ...SURPLUS, comparisons: 'fail' }, 'failure', 'evidence', false],
    ['its comparisons are unknown', { comparisons: 'unknown' }, 'success', 'guess', false],
    ['the success branch left a record', { record: 'success', comparisons: 'fail' }, 'success', 'evidence', false],
    ['the failure branch left a record', { record: 'failure' }, 'failure', 'evidence', false],
    ['its entry left another record', { ...SURPLUS, record: 'other' }, 'success', 'evidence', false],
    ['a lost record may have made it fail', LOST, 'success', 'evidence', true],
    ['it depends on a lost record and is unknown', { ...LOST, comparisons: 'unknown' }, 'success', 'guess', true],
    ['no revision is left for its new key', SURPLUS, 'failure', 'count', false],
    ['a revision is left for its new key', { ...SURPLUS, lacksRevision: false }, 'success', 'evidence', true],
    ['no revision is left, but its key is known', { ...SURPLUS, putsOnlyNewKeys: false }, 'success', 'evidence', true],
    ['no lost record can explain a failure', { ...SURPLUS, dependsOnLostRecord: false }, 'success', 'evidence', false],
  ])('salvage chooses the right branch of a transaction if %s', (_, evidence, branch, basis, isAssumed) => {
    expect(decideBranch({ ...PLAIN, ...evidence })).toEqual({ branch, basis, isAssumed });
  });
});
