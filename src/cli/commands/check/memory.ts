import { messageOf } from '../../../base/index.ts';
import type { Reach } from '../../../client/index.ts';
import { fetchMetrics } from '../../../client/inspect/index.ts';

const metric = 'process_resident_memory_bytes';

/** The memory in bytes, or the reason why it could not be read. */
export type MemoryReading = { readonly bytes: number } | { readonly problem: string };

/** How to connect to a server's metrics endpoint. */
export interface MetricsTarget extends Reach {
  readonly endpoint: string;
  readonly timeoutMs: number;
}

/** Reads a server's resident memory from its /metrics endpoint. */
export async function residentMemory({ endpoint, timeoutMs, ...reach }: MetricsTarget): Promise<MemoryReading> {
  let text: string;
  try {
    text = await fetchMetrics(endpoint, reach, timeoutMs);
  } catch (error) {
    return { problem: `fetch error: ${messageOf(error)}` };
  }
  const line = text.split('\n').find((each) => each.startsWith(metric));
  if (line === undefined) return { problem: `could not find: ${metric}` };
  const bytes = Number(line.slice(metric.length));
  return bytes > 0 ? { bytes } : { problem: `parse error: ${line}` };
}
