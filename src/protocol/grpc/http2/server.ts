/** The public API of grpc/http2/ for servers. */
export { Http2ErrorCode } from './errors.ts';
export type { ReceivedHeaders } from './hpack-decoder.ts';
export { MemoryBudget } from './memory-budget.ts';
export { ServerSession } from './server-session.ts';
export type { Stream, StreamListener } from './stream.ts';
