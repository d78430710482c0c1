/**
 * distributions/: what we know about the Kubernetes distributions, charts and packages that run etcd. Each has one
 * record in `records/`.
 */
export { type Distribution, distributions, distributionsByPrecedence, logPlaceOf, recordOf } from './catalogue.ts';
export {
  distributionOfCommandLine,
  distributionOfLog,
  distributionOfManifest,
  distributionOfMember,
} from './recognize.ts';
export type { DistributionRecord, LogPlace } from './record.ts';
export { KUBELET_CONF, ROTATED_KUBELET_CERTIFICATE } from './records/kubeadm-renewal.ts';
export { ownRestoreHelp, ownRestoreSteps } from './restore.ts';
export { type Returning, RUN_AND_START, type WayBack, wayBack } from './way-back.ts';
export { isRenewedOnlyAtRestart, renewalAdvice, type RenewalRequest } from './renewal.ts';
