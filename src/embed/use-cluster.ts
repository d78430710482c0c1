import type { Cluster } from './api.ts';
import type { EmbeddedCluster } from './cluster.ts';
import { loadEtcd3 } from './client/load-etcd3.ts';
import { launch } from './launch.ts';
import { type ClusterOptions, StartError } from './options.ts';

/**
 * A test runner's hook function. Its second parameter is a timeout in jest and vitest, but an options object in
 * node:test. node:test ignores a number there and runs the hook without a timeout.
 */
type Hook = (work: (context?: object) => Promise<void>, timeoutMs?: number & { readonly timeout?: never }) => unknown;

/** The result of the finished test, as vitest (`task`) and node:test (`passed`) pass it to a hook. */
interface TestContext {
  readonly task?: { readonly result?: { readonly state: string } | undefined };
  readonly passed?: boolean;
}

/** The functions of a test runner that `useCluster` needs. */
export interface TestHooks {
  /** The hook in which the cluster is started. */
  readonly beforeAll: Hook;
  /** The hook in which the cluster is reset. */
  readonly afterEach: Hook;
  /** The hook in which the cluster is stopped. */
  readonly afterAll: Hook;
}

/** The functions of `TestHooks`, under the names that node:test has for them. */
export interface NodeTestHooks {
  /** The hook in which the cluster is started. */
  readonly before: Hook;
  /** The hook in which the cluster is reset. */
  readonly afterEach: Hook;
  /** The hook in which the cluster is stopped. */
  readonly after: Hook;
}

/**
 * The timeout of the hooks that start, reset and stop the cluster. It is generous, because the default timeouts of test
 * runners are too short on a busy machine.
 */
const HOOK_TIMEOUT_MS = 60_000;

/**
 * Starts a cluster for the tests of a file or `describe` block, and stops it afterwards. Each test begins with all
 * members running and connected, and with only the keys from the option `data`. Clients stay open between tests, so a
 * test must close its own watches, leases and locks. Alarms, a full database and changes of authentication are undone
 * only if they prevent the reset. When a test fails, the members' latest log events are printed.
 * @param hooks the hooks of the test runner; default: the globals of jest, or of vitest with `globals: true`
 * @returns a function that returns the cluster, for use in tests and hooks
 */
export function useCluster(options: ClusterOptions = {}, hooks?: TestHooks | NodeTestHooks): () => Cluster {
  const { beforeAll, afterEach, afterAll } = hooksOf(hooks);
  let cluster: EmbeddedCluster | undefined;
  beforeAll(async () => {
    const openEtcd3 = await loadEtcd3();
    cluster = await launch(options, { openEtcd3 });
  }, HOOK_TIMEOUT_MS);
  // The default value makes the function's `length` 0. Otherwise jest would treat the parameter as a `done` callback.
  afterEach(async (context = {}) => {
    const { task, passed }: TestContext = context;
    if (task?.result?.state === 'fail' || passed === false || hasFailedInJest()) {
      // oxlint-disable-next-line no-console -- the runner shows it beside the test
      console.error(cluster?.latestLog);
    }
    await cluster?.renew();
  }, HOOK_TIMEOUT_MS);
  afterAll(async () => cluster?.stop(), HOOK_TIMEOUT_MS);
  return () => {
    if (cluster === undefined)
      throw new StartError('the cluster starts before the first test: use it only inside tests and hooks');
    return cluster;
  };
}

function hooksOf(given: Partial<TestHooks & NodeTestHooks> | undefined): TestHooks {
  const source: Partial<TestHooks> = given ?? Object(globalThis);
  const { beforeAll = given?.before, afterEach, afterAll = given?.after } = source;
  if (beforeAll === undefined || afterEach === undefined || afterAll === undefined) {
    const problem = given ? 'needs three hooks' : 'cannot find the globals beforeAll, afterEach and afterAll';
    throw new StartError(
      `useCluster ${problem}: pass them as the second argument, ` +
        'which is { beforeAll, afterEach, afterAll } for vitest and jest, and { before, afterEach, after } for node:test',
    );
  }
  return { beforeAll: beforeAll.bind(source), afterEach: afterEach.bind(source), afterAll: afterAll.bind(source) };
}

/**
 * Whether the current jest test has failed. jest does not pass the result to hooks, but keeps the running test in a
 * global variable.
 */
function hasFailedInJest(): boolean {
  const name = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  const state: JestState | undefined = name && Reflect.get(globalThis, name);
  return (state?.currentlyRunningTest?.errors?.length ?? 0) > 0;
}

interface JestState {
  readonly currentlyRunningTest?: { readonly errors?: readonly unknown[] } | null;
}
