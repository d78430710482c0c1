import type * as nodeTest from 'node:test';
import { expect, expectTypeOf, test } from 'vitest';
import { type NodeTestHooks, type TestHooks, useCluster } from '../../../src/embed/use-cluster.ts';

test('useCluster has types that accept the hooks of node:test', () => {
  expectTypeOf<typeof nodeTest.before>().toExtend<TestHooks['beforeAll']>();
  expectTypeOf<typeof nodeTest.afterEach>().toExtend<TestHooks['afterEach']>();
  expectTypeOf<typeof nodeTest.after>().toExtend<TestHooks['afterAll']>();
  expectTypeOf<typeof nodeTest>().toExtend<NodeTestHooks>();
});

test('useCluster takes the hooks of node:test under their own names', async () => {
  const works = new Map<string, () => Promise<void>>();
  const hook = (name: string) => (work: () => Promise<void>) => works.set(name, work);
  const hooks = { before: hook('before'), afterEach: hook('afterEach'), after: hook('after') };
  const cluster = useCluster({ listen: false, data: { a: '1' } }, hooks);
  await works.get('before')?.();
  expect(await cluster().dump()).toEqual({ a: '1' });
  await works.get('after')?.();
  expect([...works.keys()]).toEqual(['before', 'afterEach', 'after']);
});

test.each([undefined, { before: () => undefined }])(
  "without its hooks, useCluster names each runner's hooks",
  (hooks) => {
    expect(() => useCluster({}, hooks as never)).toThrow('{ before, afterEach, after } for node:test');
  },
);
