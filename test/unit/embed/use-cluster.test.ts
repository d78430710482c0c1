import type * as nodeTest from 'node:test';
import { expectTypeOf, test } from 'vitest';
import type { TestHooks } from '../../../src/embed/use-cluster.ts';

test('useCluster has types that accept the hooks of node:test', () => {
  expectTypeOf<typeof nodeTest.before>().toExtend<TestHooks['beforeAll']>();
  expectTypeOf<typeof nodeTest.afterEach>().toExtend<TestHooks['afterEach']>();
  expectTypeOf<typeof nodeTest.after>().toExtend<TestHooks['afterAll']>();
});
