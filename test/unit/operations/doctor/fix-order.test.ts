import { expect, it } from 'vitest';
import { command, inTurn, stop } from '../../../../src/operations/doctor/fix.ts';
import { faultInOrder } from './fix-order.ts';

const REPLACE = 'etcdctl member replace 1';
const replace = command(REPLACE, 'membership');

it.each([
  ['never stops etcd', replace],
  ['stops etcd too late', inTurn(replace, stop())],
  ['starts etcd again too early', inTurn(stop(), { kind: 'start', text: 'start' }, replace)],
  ['hides the change in its words', `run ${REPLACE}`],
])('the rule for the order of steps rejects a fix that %s', (_, fix) => {
  expect(faultInOrder(fix)).toContain(REPLACE);
});

it('the rule for the order of steps accepts a fix that stops etcd first', () => {
  expect(faultInOrder(inTurn(stop(), replace))).toBeUndefined();
});
