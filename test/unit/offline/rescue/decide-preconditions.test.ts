// @also mutation
import { describe, expect, it } from 'vitest';
import {
  type AuthEvidence,
  isAuthKnown,
  isOlderLease,
  type LeaseEvidence,
} from '../../../../src/offline/rescue/log/decide-preconditions.ts';

describe('isOlderLease', () => {
  const UNSEEN: LeaseEvidence = {
    isStored: false,
    isRevoked: false,
    isUsedByPut: false,
    mayLackLeases: false,
    isLogWhole: true,
    isGrantedFirst: false,
    isUsedBeforeGrant: false,
  };
  const GRANTED = { isStored: true, isGrantedFirst: true } as const;

  it.each<[string, Partial<LeaseEvidence>, boolean]>([
    ['the database has it', { isStored: true }, true],
    ['the log revokes it', { isRevoked: true }, true],
    ['only a put uses it', { isUsedByPut: true }, false],
    ['a put uses it, and leases may be lost', { isUsedByPut: true, mayLackLeases: true }, true],
    ['nothing uses it, and leases may be lost', { mayLackLeases: true }, false],
    ['the log grants it', GRANTED, false],
    ['the log grants it, but an earlier record uses it', { ...GRANTED, isUsedBeforeGrant: true }, true],
    ['a log with a gap grants it', { ...GRANTED, isLogWhole: false }, true],
  ])('salvage decides correctly whether a lease is older than the log if %s', (_, evidence, isOlder) => {
    expect(isOlderLease({ ...UNSEEN, ...evidence })).toBe(isOlder);
  });
});

describe('isAuthKnown', () => {
  const PROVEN_OFF: AuthEvidence = {
    isEnabled: false,
    isDamaged: true,
    isLogWhole: true,
    isSwitched: false,
    hasAnonymousWrite: true,
  };

  it.each<[string, Partial<AuthEvidence>, boolean]>([
    ['its bucket is intact', { isDamaged: false, isEnabled: true, hasAnonymousWrite: false }, true],
    ['its bucket is damaged, but an anonymous write succeeded', {}, true],
    ['its bucket is damaged, and no anonymous write succeeded', { hasAnonymousWrite: false }, false],
    ['its bucket is damaged, and the log switches it', { isSwitched: true }, false],
    ['its bucket is damaged, and the log has a gap', { isLogWhole: false }, false],
    ['its damaged bucket contradicts an anonymous write', { isEnabled: true }, false],
  ])('salvage decides correctly whether the auth setting is known if %s', (_, evidence, isKnown) => {
    expect(isAuthKnown({ ...PROVEN_OFF, ...evidence })).toBe(isKnown);
  });
});
