/**
 * shared-streams/: runs many watches, or many lease renewals, on one gRPC stream. Each gets a substream that behaves like
 * a stream of its own, so resuming and retrying work as they do without sharing.
 */
export { skippingLargeResponses } from './large-responses.ts';
export { LeaseStream } from './lease-stream.ts';
export { StreamPool } from './pool.ts';
export { WatchStream } from './watch-stream.ts';
