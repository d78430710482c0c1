/** The part of a fix that leads to the log and the files of a member that is down. */
export const WHY_DOWN =
  'to learn why it is down, run `etcdctl doctor --local` on its host, or pipe its log (journalctl -u etcd, docker logs, kubectl logs --previous) into `etcdctl doctor --log=-`; `etcdutl inspect DATA_DIR` checks its files';

const RUN = 'run this command, and start etcd with the settings that it prints';

/** The fix for a voter that is down while the other members have a quorum. */
export const downFix = (id: string, peerUrl: string): string =>
  `start etcd there; ${WHY_DOWN}. If only its data is lost, stop etcd there and rename the folder "member" in its data directory. Then ${RUN}: \`etcdctl member replace ${id} --peer-urls=${peerUrl}\`. If its host was installed again, or is gone, remove the member: \`etcdctl member remove ${id}\`; then with kubeadm, run \`kubeadm join --control-plane\`. Otherwise ${RUN}: etcdctl member add m${Number.parseInt(id, 16)} --peer-urls=${peerUrl}`;
