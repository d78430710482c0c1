import type { Cluster } from './api.ts';
import type { EmbeddedCluster } from './cluster.ts';
import { loadEtcd3 } from './client/load-etcd3.ts';
import { launch } from './launch.ts';
import { type ClusterOptions, StartError } from './options.ts';

/** node:test declares options where the other runners take the time limit. It ignores a number, and has no limit. */
type Hook = (work: (context?: object) => Promise<void>, timeoutMs?: number & { readonly timeout?: never }) => unknown;

/** What vitest (`task`) and node:test (`passed`) tell a hook of the test that has ended. */
interface TestContext {
  readonly task?: { readonly result?: { readonly state: string } | undefined };
  readonly passed?: boolean;
}

/** The functions of a test runner that `useCluster` needs. */
export interface TestHooks {
  readonly beforeAll: Hook;
  readonly afterEach: Hook;
  readonly afterAll: Hook;
}

/** Only ends what hangs. The runners' own limits are short for a busy machine. */
const HOOK_TIMEOUT_MS = 60_000;

/**
 * Starts a cluster for the tests of a file or of a `describe` block, and stops it after them. Each test begins with all
 * members running and connected, and with the keys of the option `data` alone. Clients stay open, so a test must
 * end what it has started with them. When a test fails, prints what the members logged last.
 * @param hooks those of the runner; default: the global ones of jest, and of vitest with `globals: true`
 * @returns a function that returns the cluster, for use in tests and hooks
 */
export function useCluster(options: ClusterOptions = {}, hooks: TestHooks = globalHooks()): () => Cluster {
  let cluster: EmbeddedCluster | undefined;
  hooks.beforeAll(async () => {
    const openEtcd3 = await loadEtcd3();
    cluster = await launch(options, { openEtcd3 });
  }, HOOK_TIMEOUT_MS);
  // With a default value the function has no parameters for jest, which would otherwise wait for a callback.
  hooks.afterEach(async (context = {}) => {
    const { task, passed }: TestContext = context;
    if (task?.result?.state === 'fail' || passed === false || hasFailedInJest()) {
      // oxlint-disable-next-line no-console -- the runner shows it beside the test
      console.error(cluster?.latestLog);
    }
    await cluster?.renew();
  }, HOOK_TIMEOUT_MS);
  hooks.afterAll(async () => cluster?.stop(), HOOK_TIMEOUT_MS);
  return () => {
    if (cluster === undefined)
      throw new StartError('the cluster starts before the first test: use it in tests and hooks');
    return cluster;
  };
}

function globalHooks(): TestHooks {
  const { beforeAll, afterEach, afterAll }: Partial<TestHooks> = Object(globalThis);
  if (beforeAll === undefined || afterEach === undefined || afterAll === undefined) {
    throw new StartError('useCluster finds no global beforeAll, afterEach and afterAll: pass them as second argument');
  }
  return { beforeAll, afterEach, afterAll };
}

/**
 * Whether the current test of jest has failed. Its hooks are not told, but its runner keeps the test in a global
 * variable of the test file.
 */
function hasFailedInJest(): boolean {
  const name = Object.getOwnPropertySymbols(globalThis).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  const state: JestState | undefined = name && Reflect.get(globalThis, name);
  return (state?.currentlyRunningTest?.errors?.length ?? 0) > 0;
}

interface JestState {
  readonly currentlyRunningTest?: { readonly errors?: readonly unknown[] } | null;
}
