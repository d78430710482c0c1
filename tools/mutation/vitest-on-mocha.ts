// The part of vitest's API that the unit tests use, on mocha's globals. `expect` and `vi` are vitest's own.
type Body = (...args: unknown[]) => unknown;
type Define = (name: string, body: Body) => void;
type Hook = (body: Body) => void;

const mocha = globalThis as unknown as Record<'describe' | 'it', Define> &
  Record<'before' | 'after' | 'beforeEach' | 'afterEach', Hook>;

// Fake timers and stubbed variables read the state of vitest's worker.
Object.assign(globalThis, { __vitest_worker__: { config: {}, metaEnv: process.env } });

export { expect, vi } from 'vitest';

let defined = 0;

function withVariants(define: Define) {
  // Stryker selects tests by name, so names have to be unique.
  const plain: Define = (name, body) => define(`${name} #${defined++}`, () => body());
  const each =
    (table: readonly unknown[]): Define =>
    (name, body) => {
      for (const row of table)
        plain(name, () => (table.every(Array.isArray) ? body(...(row as unknown[])) : body(row)));
    };
  const skipIf = (isSkipped: boolean): Define => (isSkipped ? () => undefined : plain);
  return Object.assign(plain, { each, skipIf, runIf: (isRun: boolean) => skipIf(!isRun) });
}

const cleanUps: Body[] = [];
mocha.afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

export const onTestFinished: Hook = (cleanUp) => void cleanUps.push(cleanUp);
export const describe = withVariants(mocha.describe);
export const it = withVariants(mocha.it);
export const { before: beforeAll, after: afterAll, afterEach } = mocha;
export const beforeEach: Hook = (body) =>
  mocha.beforeEach(async () => {
    const cleanUp = await body();
    if (typeof cleanUp === 'function') onTestFinished(cleanUp as Body);
  });
