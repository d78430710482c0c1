/** Tests that the Kubernetes test's checker detects the faults that it is meant to detect. */
import { describe, expect, it } from 'vitest';
import type { Event } from '../../../src/protocol/wire/index.ts';
import { event } from '../../support/fakes/event.ts';
import { Replacements } from './kubernetes/controllers.ts';
import { History } from './kubernetes/history.ts';

function told(...events: readonly Event[]): History {
  const history = new History(1n);
  history.add(events);
  return history;
}

describe('a history', () => {
  const history = told(event(2, '/a/1', 'x'), event(3, '/a/2', 'x'), event(4, '/a/1', 'y'), event(5, '/a/2'));

  it("the load test's checker accepts several changes in one revision, but reports a missing revision", () => {
    expect(told(event(2, '/a', 'x'), event(2, '/b', 'x'), event(3, '/a')).faults).toEqual([]);
    expect(told(event(2, '/a', 'x'), event(4, '/a')).faults).toEqual(['revision 4 follows 2']);
    expect(told(event(3, '/a', 'x')).faults).toEqual(['revision 3 follows 1']);
  });

  it.each([
    { revision: 2n, items: ['/a/1@2'] },
    { revision: 3n, items: ['/a/1@2', '/a/2@3'] },
    { revision: 4n, items: ['/a/1@4', '/a/2@3'] },
    { revision: 5n, items: ['/a/1@4'] },
  ])(
    "the load test's checker accepts the correct list of keys at revision $revision and rejects a wrong list",
    ({ revision, items }) => {
      expect(history.refute([{ prefix: '/a/', revision, items }])).toEqual([]);
      expect(history.refute([{ prefix: '/a/', revision, items: [...items, '/a/3@2'] }])).toHaveLength(1);
      expect(history.refute([{ prefix: '/a/', revision, items: items.slice(1) }])).toHaveLength(1);
      expect(history.refute([{ prefix: '/b/', revision, items }])).toHaveLength(1);
    },
  );

  it("the load test's checker accepts list results that are not sorted by revision", () => {
    const claims = [
      { prefix: '/a/', revision: 5n, items: ['/a/1@4'] },
      { prefix: '/a/', revision: 2n, items: ['/a/1@2'] },
    ];
    expect(history.refute(claims)).toEqual([]);
    expect(history.outcome('/a/')).toEqual(['/a/1@4']);
  });
});

describe('replacements', () => {
  it("the load test's checker reports a lost update: two successful updates based on the same revision of a key", () => {
    const replacements = new Replacements();
    replacements.accepted('k', 0n, 2n);
    replacements.accepted('k', 2n, 3n);
    replacements.accepted('k', 0n, 9n);
    expect(replacements.faults).toEqual([]);
    replacements.accepted('k', 2n, 4n);
    expect(replacements.faults).toEqual(['k@2 was replaced at 3 and at 4']);
  });
});
