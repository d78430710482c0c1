/** Which plans would write objects that Kubernetes deletes again. */
import { expect, it } from 'vitest';
import { type RollbackTarget, TerminatingError } from '../../../../src/operations/rollback/index.ts';
import { ALL } from '../history/fake-store.ts';
import { plan } from './plans.ts';
import { WatchedStore } from './store.ts';

const NS = '/registry/namespaces/n';
const [POD, OTHER_POD, NODE] = ['/registry/pods/n/p', '/registry/pods/m/p', '/registry/minions/x'];

const object = (key: string, metadata = {}): string =>
  `${key}=${JSON.stringify({ apiVersion: 'v1', kind: 'K', metadata: { name: 'x', ...metadata } })}`;
const changed = (key: string): string => object(key, { generation: 2 });
const ending = (key: string): string => object(key, { deletionTimestamp: '2026-01-01T00:00:00Z' });

/** Rolls back to the first of two states. Returns whether the plan is refused, and the problem of each object. */
async function problemsOf(
  states: readonly [string[], string[]],
  target: RollbackTarget = { kind: 'revision', revision: 2n },
  range = ALL,
): Promise<string> {
  const store = new WatchedStore().write(...states.map((changes) => changes.join(' ')));
  store.leases.add(7n);
  const result = await plan(store, target, { range }).catch((error: unknown) => {
    if (error instanceof TerminatingError) return error;
    throw error;
  });
  const { objects = [], more = 0 } = result.deletions ?? {};
  const problems = objects.map(({ key, problem }) => `${key} ${problem}`).join(', ');
  return `${result instanceof TerminatingError ? 'refused: ' : ''}${problems}${more ? ` and ${more} more` : ''}`;
}

it.each<[string, string[], string[], string]>([
  ['a terminating object that is gone', [ending(POD)], [POD], `refused: ${POD} terminating`],
  ['a terminating object over a live object', [ending(POD)], [object(POD)], `refused: ${POD} terminating`],
  ['a terminating object over a value of another kind', [ending(POD)], [`${POD}=text`], ''],
  ['a terminating object outside /registry/', [ending('/x')], ['/x'], 'refused: /x terminating'],
  ['a terminating object beside a lost object', [ending(POD), object(NODE)], [POD, NODE], `${POD} terminating`],
  [
    'a terminating object over a live object, beside a lost object',
    [ending(POD), object(NODE)],
    [object(POD), NODE],
    `${POD} terminating`,
  ],
  [
    'a terminating object beside a lost event',
    [ending(POD), `${object(NODE)}=7`],
    [POD, NODE],
    `refused: ${POD} terminating`,
  ],
  ['a terminating object beside a lost text', [ending(POD), 'a=1'], [POD, 'a'], `refused: ${POD} terminating`],
  [
    'a terminating object beside a changed object',
    [ending(POD), object(OTHER_POD)],
    [POD, changed(OTHER_POD)],
    `refused: ${POD} terminating`,
  ],
  ['a terminating namespace with its objects', [ending(NS), ending(POD)], [NS, POD], `refused: ${NS} terminating`],
  ['a terminating namespace beside a lost object', [ending(NS), object(NODE)], [NS, NODE], `${NS} terminating`],
  [
    'a terminating namespace over a live namespace, beside a lost object',
    [ending(NS), object(NODE)],
    [object(NS), NODE],
    `refused: ${NS} terminating`,
  ],
  ['a lost namespace without objects', [object(NS)], [NS], `${NS} empty`],
  ['a namespace that is terminating now', [object(NS)], [ending(NS)], `${NS} empty`],
  ['a namespace that was only changed', [object(NS)], [changed(NS)], ''],
  ['a lost namespace with a changed object', [object(NS), object(POD)], [NS, changed(POD)], ''],
  ['a lost object in a terminating namespace', [ending(NS), object(POD)], [POD], `refused: ${NS} terminating`],
  ['a changed object in a terminating namespace', [ending(NS), object(POD)], [changed(POD)], ''],
  ['a terminating object in a terminating namespace', [ending(NS), ending(POD)], [POD], `refused: ${NS} terminating`],
  ['an object whose namespace was never stored', [object(POD)], [POD], ''],
])('rollback judges a plan that writes %s', async (_, before, since, problems) => {
  expect(await problemsOf([before, since])).toBe(problems);
});

it.each([
  [object(NS), `${NS} missing`],
  [ending(NS), `refused: ${NS} terminating`],
])('rollback judges an object whose namespace is gone and lies outside the range (%#)', async (namespace, problems) => {
  const range = { key: Buffer.from(POD), range_end: new Uint8Array(0) };
  expect(
    await problemsOf(
      [
        [namespace, object(POD)],
        [NS, changed(POD)],
      ],
      undefined,
      range,
    ),
  ).toBe(problems);
});

it('an undo restores a terminating object only among as many lost objects as it has revisions', async () => {
  const states: [string[], string[]] = [
    [ending(POD), object(NODE)],
    [POD, NODE],
  ];
  expect(await problemsOf(states, { kind: 'undo', revisions: [{ from: 3n, to: 3n }] })).toBe(`${POD} terminating`);
  expect(await problemsOf([[ending(POD)], [POD]], { kind: 'undo', revisions: [{ from: 3n, to: 3n }] })).toMatch(
    /^refused/,
  );
});

it('rollback describes ten objects, and counts the others', async () => {
  const keys = Array.from({ length: 12 }, (_, at) => `${NODE}${at}`);
  expect(await problemsOf([keys.map(ending), keys])).toMatch(/^refused: (\S+ terminating,? ){10}and 2 more$/);
});
