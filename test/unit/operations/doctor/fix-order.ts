/** The rule that every fix has to follow. `describeCause` applies it to all fixes of each scene. */
import { catalogue } from '../../../../src/operations/doctor/catalogue.ts';
import { listed } from '../../../../src/operations/doctor/cause.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { type Fix, stepsOf } from '../../../../src/operations/doctor/fix.ts';
import type { CheckName } from '../../../../src/operations/doctor/report.ts';
import { fixText } from '../../../support/advice.ts';

/** `member remove` and `member update` are not listed, because etcd means them for running members too. */
const CHANGE = /etcdctl member (?:add|replace) |rename the folder "member"|mv \S*\/member /;

/** Says why a fix could change a member's data or membership while etcd runs, or while its supervisor may start it. */
export function faultInOrder(fix: Fix): string | undefined {
  let isStopped = false;
  // A new host has no etcd that could be stopped.
  let undeclared = fixText(fix).replace(/(installed again, or is gone, .*member remove .*)member add /, '$1');
  for (const step of stepsOf(fix)) {
    if (['stop', 'start', 'restart'].includes(step.kind)) isStopped = step.kind === 'stop';
    if (!('changes' in step) || step.changes === undefined) continue;
    if (!isStopped) return `etcd is not stopped before: ${fixText(step)}`;
    undeclared = undeclared.replace(fixText(step).replaceAll('`', ''), '');
  }
  return CHANGE.test(undeclared) ? `a change is not declared as a step: ${undeclared}` : undefined;
}

export async function faultsInOrder(facts: Facts, checks: readonly CheckName[]): Promise<string[]> {
  const detectors = catalogue.flatMap(({ detect }) => checks.flatMap((check) => detect[check] ?? []));
  // Some scenes make a detector throw on purpose.
  const results = await Promise.allSettled(detectors.map(async (detect) => detect(facts)));
  const found = listed(results.map((result) => result.status === 'fulfilled' && result.value));
  return found.flatMap(({ fix = '' }) => faultInOrder(fix) ?? []);
}
