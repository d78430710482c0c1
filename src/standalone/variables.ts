/**
 * Settings that Bun only reads from the environment, before our program runs. On linux-x64,
 * tools/standalone/loader/start.c adds them unless the user has set them.
 */
export const RUNTIME_VARIABLES = {
  /** Avoids work that only benefits a long-running process. */
  client: {
    // No garbage collection while waiting for the first response. Allocation still causes one.
    BUN_GC_TIMER_DISABLE: '1',
    // No thread that prepares memory for the heap.
    BUN_JSC_useWarmUpMarkedBlocks: '0',
    // Pages of 2 MiB, where the kernel has them, cause fewer page faults.
    MIMALLOC_ALLOW_THP: '1',
    // No thread that returns memory to the kernel.
    MIMALLOC_PURGE_DELAY: '-1',
  },
  /** For etcdutl too, whose memory would otherwise only grow during a long job. */
  server: {
    BUN_JSC_useWarmUpMarkedBlocks: '0',
    // The heap grows by half between two full collections, not to three times its size.
    BUN_JSC_heapGrowthMaxIncrease: '0.5',
  },
  /** Added if the stack is limited to less than 1 MiB: the default reserve leaves nothing of 512 KiB for JavaScript. */
  smallStack: {
    BUN_JSC_softReservedZoneSize: '32768',
    BUN_JSC_reservedZoneSize: '16384',
  },
} as const;
