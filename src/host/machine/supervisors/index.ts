/** The supervisors of etcd. Each has a folder, whose index.ts exports a `MemberFinder`, and a line here. */
export { docker } from './docker/index.ts';
export { kubelet } from './kubelet/index.ts';
export { systemd } from './systemd/index.ts';
