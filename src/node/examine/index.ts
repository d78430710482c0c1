/** node/examine/: reads what `doctor` checks on a node: files, addresses, the log, and the supervisor's records. */
export { FoundLogs, LAST_LINES } from '../logs/found-logs.ts';
export { containerEnd, limitsOf, listenersOf } from '../supervisors/kubelet/pod-spec.ts';
export { localNode } from './local-node.ts';
export { nodeRecords } from './records.ts';
