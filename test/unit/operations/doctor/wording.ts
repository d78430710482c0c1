/** The part of a fix that leads to the log and the files of a member that is down. */
export const WHY_DOWN =
  'to learn why it is down, run `etcdctl doctor --local` on its host, or pipe its log (journalctl -u etcd, docker logs, kubectl logs --previous) into `etcdctl doctor --log=-`; `etcdutl inspect DATA_DIR` checks its files';

/** The fix for a voter that is down while the other members have a quorum. */
export const downFix = (id: string, peerUrl: string): string =>
  `start etcd there; ${WHY_DOWN}. If its host is gone for good, remove it with \`etcdctl member remove ${id}\`. If its data is lost, stop etcd there, run this command, and start etcd with the settings that it prints: etcdctl member replace ${id} --peer-urls=${peerUrl}`;
