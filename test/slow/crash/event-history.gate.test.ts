/** Tests that the crash test's checker detects the faults that it is meant to detect. */
import { describe, expect, it } from 'vitest';
import type { Event } from '../../../src/protocol/wire/index.ts';
import { event } from '../../support/fakes/event.ts';
import { EventHistory, type Write } from './event-history.ts';

function historyOf(...events: readonly Event[]): EventHistory {
  const history = new EventHistory('watcher', 1n);
  for (const each of events) history.add([each]);
  return history;
}

describe('a history', () => {
  it('the crash test computes the final keys and values from the recorded put and delete events', () => {
    const history = historyOf(event(2, 'a', '1'), event(3, 'b', '2'), event(4, 'a'), event(5, 'b', '3'));
    expect(history.faults).toEqual([]);
    expect([...history.outcome()]).toEqual([['b', { value: '3', modRevision: 5n }]]);
  });

  it.each([
    { what: 'a gap', events: [event(2, 'a', '1'), event(4, 'a', '2')], fault: 'watcher: revision 4 after 2' },
    { what: 'a repetition', events: [event(2, 'a', '1'), event(2, 'a', '1')], fault: 'watcher: revision 2 after 2' },
    {
      what: 'a step back',
      events: [event(2, 'a'), event(3, 'a'), event(2, 'b')],
      fault: 'watcher: revision 2 after 3',
    },
    { what: 'a late beginning', events: [event(3, 'a')], fault: 'watcher: revision 3 after 1' },
  ])('the crash test detects this fault in the recorded watch events: $what', ({ events, fault }) => {
    expect(historyOf(...events).faults).toContain(fault);
  });

  it.each<{ what: string; write: Write; isMissing: boolean }>([
    { what: 'is there', write: { key: 'a', value: '1' }, isMissing: false },
    { what: 'has another value', write: { key: 'a', value: '2' }, isMissing: true },
    { what: 'is of another key', write: { key: 'b', value: '1' }, isMissing: true },
    { what: 'was a delete', write: { key: 'a', value: undefined }, isMissing: true },
  ])(
    'the crash test decides correctly whether an acknowledged write was lost if the write $what',
    ({ write, isMissing }) => {
      expect(historyOf(event(2, 'a', '1')).missing(new Map([[2n, write]]))).toHaveLength(isMissing ? 1 : 0);
    },
  );

  it('the crash test reports an acknowledged write as lost if it is newer than the last watch event', () => {
    expect(historyOf(event(2, 'a', '1')).missing(new Map([[3n, { key: 'a', value: '2' }]]))).toHaveLength(1);
  });

  it('the crash test reports two lists of watch events as different if they disagree about a revision', () => {
    const [one, other] = [
      historyOf(event(2, 'a', '1'), event(3, 'a', '2')),
      historyOf(event(2, 'a', '1'), event(3, 'a', '9')),
    ];
    expect(one.differences(one)).toEqual([]);
    expect(one.differences(other)).toEqual(['watcher and watcher add of revision 3 differently']);
  });
});
