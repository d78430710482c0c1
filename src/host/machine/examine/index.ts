/** node/examine/: reads what `doctor` checks on a node: files, addresses, the log, and the supervisor's records. */
export { FoundLogs, LAST_LINES } from '../logs/found-logs.ts';
export { containerEnd } from '../logs/container-end.ts';
export { limitsOf, listenersOf } from '../pods/pod-spec.ts';
export { recordsOfPod } from '../pods/supervisor-records.ts';
export { isInNodeNetwork } from '../member/reach.ts';
export { findApiServer } from './api-server.ts';
export { dataDirectoryOf } from './data-directory.ts';
export { localNode } from './local-node.ts';
export { isAddressOfNode } from './network.ts';
export { manifestFolders } from '../pods/manifests.ts';
export { nodeRecords } from './records.ts';
export { isFlagOfEtcd } from './setting-mistakes.ts';
