/**
 * gateway/: etcd's JSON gateway: serves the gRPC services as JSON over HTTP under /v3/. Clients POST a request;
 * streamed responses are one line each.
 */
export { Gateway, type GatewayRequest, isGatewayPath } from './gateway.ts';
