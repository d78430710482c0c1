import type { LogSink } from '../../base/index.ts';
import { messageOf } from '../../base/index.ts';
import { GrpcError, StatusCode } from '../../protocol/grpc/index.ts';
import type { Outcome } from '../../protocol/grpc/server/index.ts';
import { EtcdError } from '../../protocol/wire/etcd-error.ts';

/** Maps an error to a gRPC status. Errors other than EtcdError and GrpcError are bugs, so they are logged. */
export function outcomeOf(log: LogSink): (error: unknown, path: string) => Outcome {
  return (error, path) => {
    if (error instanceof EtcdError) return { code: error.code, details: error.message };
    if (error instanceof GrpcError) return { code: error.code, details: error.details, trailers: error.metadata };
    const details = messageOf(error);
    log({ level: 'error', message: 'a request failed unexpectedly', fields: { path, error: details } });
    return { code: StatusCode.Unknown, details };
  };
}
