// @also mutation
import { describe, expect, it } from 'vitest';
import {
  decideRepair,
  type KeyEvidence,
  type RepairDecision,
} from '../../../../src/offline/rescue/salvage/decide-repair.ts';

/** A stored key whose last put in the log has another value, and was probably on a lost page. */
const LOST_PUT: KeyEvidence = {
  isStored: true,
  write: 'put',
  isLikely: true,
  isBeforeGap: false,
  isDisproved: false,
  mayBeLost: true,
  mayBeNewer: true,
  mayConflict: false,
  correction: 'none',
  hasStoredValue: () => false,
};
const ABSENT = { isStored: false, mayBeNewer: false } as const;
const DELETION = { write: 'deletion' } as const;
const same = (): boolean => true;

describe('decideRepair', () => {
  it.each<[string, Partial<KeyEvidence>, RepairDecision]>([
    ['a put that was probably on a lost page', {}, 'replace'],
    ['a lost put that may have failed', { isLikely: false }, 'uncertain'],
    ['a lost put before a gap in the log', { isBeforeGap: true }, 'uncertain'],
    ['a lost put that may conflict with the record', { mayConflict: true }, 'uncertain'],
    ['a lost put of the stored value', { hasStoredValue: same }, 'keep'],
    ['a lost put that keeps an older value', { write: 'put-of-older-value' }, 'keep'],
    ['a lost deletion', DELETION, 'remove'],
    ['a lost deletion after a put of the stored value', { ...DELETION, hasStoredValue: same }, 'remove'],
    ['a lost deletion that may have failed', { ...DELETION, isLikely: false }, 'uncertain'],

    ['a newer put where no page is lost', { mayBeLost: false }, 'uncertain'],
    ['an older put where no page is lost', { mayBeLost: false, mayBeNewer: false }, 'keep'],
    ['an unlikely put where no page is lost', { mayBeLost: false, isLikely: false }, 'keep'],
    ['a put before a gap where no page is lost', { mayBeLost: false, isBeforeGap: true }, 'keep'],

    ['a lost put of a missing key', ABSENT, 'replace'],
    ['a put of a missing key where no page is lost', { ...ABSENT, mayBeLost: false }, 'uncertain'],
    ['a missing key whose value is older than the log', { ...ABSENT, write: 'put-of-older-value' }, 'uncertain'],
    ['a deletion of a missing key', { ...ABSENT, ...DELETION }, 'keep'],
    ['a deletion of a missing key before a gap', { ...ABSENT, ...DELETION, isBeforeGap: true }, 'keep'],
    ['an unlikely deletion of a missing key', { ...ABSENT, ...DELETION, isLikely: false }, 'uncertain'],

    ['a disproved record where no page is lost', { isDisproved: true, mayBeLost: false, mayBeNewer: false }, 'replace'],
    ['a disproved record and an unlikely put', { isDisproved: true, isLikely: false, mayConflict: true }, 'replace'],
    ['a disproved record and a put of its value', { isDisproved: true, hasStoredValue: same }, 'replace'],
    ['a disproved record and a deletion', { isDisproved: true, ...DELETION }, 'remove'],
    ['a disproved record and no value in the log', { isDisproved: true, write: 'put-of-older-value' }, 'uncertain'],

    ['a value that was corrected from the last put', { correction: 'current', isDisproved: true }, 'keep'],
    ['a corrected value and a later lost put', { correction: 'superseded' }, 'replace'],
    ['a corrected value and a later put on intact pages', { correction: 'superseded', mayBeLost: false }, 'keep'],
  ])('salvage decides correctly for %s', (_, evidence, decision) => {
    expect(decideRepair({ ...LOST_PUT, ...evidence })).toBe(decision);
  });
});
