/**
 * Variables with which the runtime starts, unless the user has set them: tools/standalone/start.c adds them to the
 * environment of a client. They save work that pays only in a process that lives for long. Those about
 * compilers only affect an executable with bytecode.
 */
export const RUNTIME_VARIABLES: Readonly<Record<string, string>> = {
  // No garbage collection while the first answer is awaited. Allocation still causes one.
  BUN_GC_TIMER_DISABLE: '1',
  // No thread that prepares memory for the heap.
  BUN_JSC_useWarmUpMarkedBlocks: '0',
  // Memory in pages of 2 MiB, where the kernel has them: two thirds fewer page faults.
  MIMALLOC_ALLOW_THP: '1',
  // No thread that returns memory to the kernel.
  MIMALLOC_PURGE_DELAY: '-1',
  // The last and slowest compiler gets functions later, by a factor of ten. Its threads would take more CPU time than the
  // rest of a command that works for a tenth of a second.
  BUN_JSC_thresholdForFTLOptimizeAfterWarmUp: '1000000',
  // No compiler, for commands that start.c knows to be short. It is the last.
  BUN_JSC_useJIT: '0',
};

/** The same for the server. */
export const SERVER_VARIABLES: Readonly<Record<string, string>> = {
  // The last compiler is for the few functions that run all the time. For all that a request passes it would take as much
  // CPU time as the first 20,000 requests, and make later ones little faster.
  BUN_JSC_thresholdForFTLOptimizeAfterWarmUp: '10000000',
  // No thread that prepares memory for the heap.
  BUN_JSC_useWarmUpMarkedBlocks: '0',
  // The heap grows by half between two full collections, not to three times its size.
  BUN_JSC_heapGrowthMaxIncrease: '0.5',
};
