// The part of vitest's API that the unit tests use, on mocha's globals. `expect` and `vi` are vitest's own.
import { cleanups } from '../../test/support/cleanups.ts';
import { removerOfNewFolders } from '../../test/support/temporary-folder.ts';

type Body = (...args: unknown[]) => unknown;
type Define = (name: string, body: Body) => void;
type Hook = (body: Body) => void;

const mocha = globalThis as unknown as Record<'describe' | 'it', Define> &
  Record<'before' | 'after' | 'beforeEach' | 'afterEach', Hook>;

// Fake timers and stubbed variables read the state of vitest's worker.
Object.assign(globalThis, { __vitest_worker__: { config: {}, metaEnv: process.env } });

export { expect, vi } from 'vitest';

/** While a file is loading, the suites, tests and hooks that it has defined. */
let postponed: (() => void)[] | undefined;

/**
 * Puts the tests and hooks of a file into a suite of their own. mocha does not wait for the body of a suite, and a file
 * may have a top-level await, so the suite is defined only after the file has loaded.
 */
export async function describeFile(path: string, load: () => Promise<unknown>): Promise<void> {
  const definitions: (() => void)[] = (postponed = []);
  await load();
  postponed = undefined;
  mocha.describe(path, () => definitions.forEach((define) => define()));
}

function inFile<Args extends unknown[]>(define: (...args: Args) => void): (...args: Args) => void {
  return (...args) => void (postponed === undefined ? define(...args) : postponed.push(() => define(...args)));
}

/** Gives a test or hook vitest's context, whose `skip` takes a reason, or a condition and a reason. */
const withContext = (body: Body) =>
  function (this: { skip(): void }) {
    return body({ skip: (condition: unknown) => void (condition !== false && this.skip()) });
  };

let defined = 0;

function withVariants(define: Define) {
  // Stryker selects tests by name, so names have to be unique.
  const plain: Define = (name, body) => define(`${name} #${defined++}`, withContext(body));
  const each =
    (table: readonly unknown[]): Define =>
    (name, body) => {
      for (const row of table)
        plain(name, () => (table.every(Array.isArray) ? body(...(row as unknown[])) : body(row)));
    };
  const skipIf = (isSkipped: boolean): Define => (isSkipped ? () => undefined : plain);
  return Object.assign(plain, { each, skipIf, runIf: (isRun: boolean) => skipIf(!isRun) });
}

// The folders that the files make while they load have to last through all runs.
process.once('exit', removerOfNewFolders());
let removeFoldersOfRun: () => void;
mocha.before(() => void (removeFoldersOfRun = removerOfNewFolders()));
mocha.after(() => removeFoldersOfRun());

mocha.afterEach(async () => {
  for (const cleanUp of cleanups.splice(0).reverse()) await cleanUp();
});

export const onTestFinished: Hook = (cleanUp) => void cleanups.push(cleanUp);
export const describe = withVariants(inFile(mocha.describe));
export const it = withVariants(inFile(mocha.it));
export const beforeAll = inFile(mocha.before);
export const afterAll = inFile(mocha.after);
export const afterEach = inFile(mocha.afterEach);
export const beforeEach: Hook = (body) =>
  inFile(mocha.beforeEach)(
    withContext(async (context) => {
      const cleanUp = await body(context);
      if (typeof cleanUp === 'function') onTestFinished(cleanUp as Body);
    }),
  );
