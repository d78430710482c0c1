import { whenAborted } from '../../../base/index.ts';
import { GrpcError, StatusCode } from '../../../protocol/grpc/index.ts';
import { HealthCheckResponse_ServingStatus as ServingStatus } from '../../../protocol/wire/index.ts';
import { health } from '../../../protocol/wire/services/health.ts';
import type { Registrar } from '../registrar.ts';

/** The empty name stands for the whole server. As in etcd, single services have no health status. */
const ALL_SERVICES = '';

/** The gRPC health checking protocol. A server that answers is always SERVING. */
export function serveHealth(routes: Registrar): void {
  routes.unary(health.check, ({ service }) => {
    if (service !== ALL_SERVICES) return Promise.reject(new GrpcError(StatusCode.NotFound, 'unknown service'));
    return Promise.resolve({ status: ServingStatus.SERVING });
  });
  routes.serverStream(
    health.watch,
    ({ service }, responses, { signal }) => {
      responses.send({ status: service === ALL_SERVICES ? ServingStatus.SERVING : ServingStatus.SERVICE_UNKNOWN });
      return whenAborted(signal);
    },
    true,
  );
}
