/** The commands that check and maintain a running cluster, its members and its users. */
import { chain, pipeline } from '../../../../base/advice/printed-chain.ts';
import { COMMON, type HelpPages } from './page.ts';

const PEER_URLS = '--peer-urls=https://10.0.0.4:2380';
const ENABLE_AUTH = chain('etcdctl user add root', 'etcdctl auth enable');

export const clusterPages: HelpPages = {
  doctor: {
    purpose: 'Check all members of the cluster, and suggest a fix for each problem.',
    examples: [
      ['Check the cluster', 'etcdctl doctor'],
      ["On a member's host, also check its files, process and log", 'etcdctl doctor --local'],
      ['Explain a log, without contacting a cluster', pipeline('journalctl -u etcd -o json', 'etcdctl doctor --log -')],
      ['Compare the data of the members, and fail on warnings too', 'etcdctl doctor --hash --strict'],
      [
        'Check that Kubernetes can read its objects',
        'etcdctl doctor --objects --encryption-config=/etc/kubernetes/encryption.yaml',
      ],
      ['Read the metrics at another port', 'etcdctl doctor --metrics-urls=http://127.0.0.1:2381 --skip=disk'],
      ['Run one check, for a script', 'etcdctl doctor --only=certificates -w json'],
      ["Print metrics for node_exporter's textfile collector", 'etcdctl doctor -w prometheus'],
      ['Check the next step of an upgrade', 'etcdctl doctor --local --upgrade-to=3.6'],
    ],
    groups: {
      [COMMON]: 'verbose strict quiet log upgradeTo',
      'Choosing the checks': 'hash objects encryptionConfig only skip',
    },
    caveat:
      'The command changes nothing. It exits with 1 if a check fails or cannot be completed, and with 2 if no member can be reached.',
    details: [
      "If the cluster's setup does not allow a check, that check is skipped. The report gives the reason, and says how to enable the check.",
      'With --local, the check "node" compares the member list with this node\'s process, data directory, and manifest or unit file. With --local or --kube-pod, the check "log" reads etcd\'s log, and tells how its last runs have ended.',
      "--log alone checks only the log, which may have any common form. --upgrade-to needs --local to read a member's settings. -w prometheus prints metrics even if the run fails.",
    ],
  },
  'endpoint health': {
    examples: [
      ['Check the given endpoints', 'etcdctl endpoint health'],
      ['Wait up to two minutes until all members are healthy', 'etcdctl endpoint health --cluster --wait=2m'],
      ['Check whether the cluster has a quorum', 'etcdctl endpoint health --quorum --exit-codes'],
      ['Check whether m1 may stop, after "move-leader --from=m1"', 'etcdctl endpoint health --quorum --without=m1'],
    ],
  },
  'endpoint status': {
    examples: [['See the leader, and the size of each database', 'etcdctl endpoint status --cluster -w table']],
  },
  'endpoint hashkv': {
    examples: [['See whether all members have the same data', 'etcdctl endpoint hashkv --cluster']],
  },
  'alarm list': { examples: [['See why the cluster refuses writes', 'etcdctl alarm list']] },
  'alarm disarm': { examples: [['Accept writes again, after you have mended the cause', 'etcdctl alarm disarm']] },
  'alarm resolve': {
    purpose: 'Free space and end a NOSPACE alarm, so that etcd accepts writes again.',
    examples: [
      ['See the steps first', 'etcdctl alarm resolve --dry-run'],
      ['Free space, but keep the last 1,000 revisions', 'etcdctl alarm resolve --keep=1000'],
    ],
    caveat: 'The command may compact the history, which cancels the watches that start at an older revision.',
    details: [
      'It compacts the history, defragments one member after the other, and disarms the alarm. It leaves out the steps that are not needed.',
    ],
  },
  'etcdctl defrag': {
    examples: [
      ['Defragment all members, one after the other', 'etcdctl defrag --cluster'],
      ['See which members are worth defragmenting', 'etcdctl defrag --cluster --min-free=100MiB,45% --dry-run'],
    ],
  },
  'member list': { examples: [['See the name, ID and URLs of each member', 'etcdctl member list -w table']] },
  'member add': {
    examples: [['Add m4 as a learner, before you start it', `etcdctl member add m4 --learner ${PEER_URLS}`]],
  },
  'member promote': { examples: [['Promote m4 as soon as it has caught up', 'etcdctl member promote m4 --wait=10m']] },
  'member remove': { examples: [['Remove the member with the name m3', 'etcdctl member remove m3']] },
  'member update': { examples: [['Tell the cluster the new address of m3', `etcdctl member update m3 ${PEER_URLS}`]] },
  'member replace': {
    purpose: 'Replace a member with a new member, and wait until the new member is in service.',
    examples: [
      ['Replace m3 with m4 on another host', `etcdctl member replace m3 --name=m4 ${PEER_URLS}`],
      ['Replace a stopped member on its own host, as after a lost disk', 'etcdctl member replace m3'],
    ],
    caveat: 'While the command waits, start the new etcd with the settings that it prints.',
    details: [
      'The new member is added as a learner, and is promoted when it has caught up. etcd 3.3 has no learners, so there it is added as a voter.',
      'If the old member is down, it is removed first. If it is running, it is removed after the promotion.',
    ],
  },
  'move-leader': {
    examples: [
      ['Make m2 the leader', 'etcdctl move-leader m2'],
      ['Before you stop m1, make sure that another member leads', 'etcdctl move-leader --from=m1'],
    ],
  },
  'downgrade validate': { examples: [['Check a downgrade from 3.7', 'etcdctl downgrade validate 3.6']] },
  'downgrade enable': { examples: [['Let the members be restarted with 3.6', 'etcdctl downgrade enable 3.6']] },
  'downgrade cancel': { examples: [['Stay at the present version', 'etcdctl downgrade cancel']] },
  'check perf': { examples: [['Measure with a medium workload', 'etcdctl check perf --load=m']] },
  'check datascale': {
    purpose: 'Measure the memory that a workload takes on the server of the first endpoint.',
    examples: [['Measure with a small workload', 'etcdctl check datascale --load=s']],
  },

  auth: {
    examples: [
      ['Create a role', 'etcdctl role add app'],
      ['Let the role read and write below /app/', 'etcdctl role grant-permission app readwrite /app/ --prefix'],
      ['Create a user', 'etcdctl user add app'],
      ['Give the role to the user', 'etcdctl user grant-role app app'],
      ['Turn authentication on, after which every client needs a user', ENABLE_AUTH],
      ['Read as that user', 'etcdctl get /app/ --prefix --user=app'],
    ],
  },
  'auth enable': { examples: [['Create the user root, and then require a login', ENABLE_AUTH]] },
  'auth disable': { examples: [['Let all clients in again', 'etcdctl auth disable --user=root']] },
  'auth status': { examples: [['See whether clients need a login', 'etcdctl auth status']] },
  'role add': { examples: [['Create the role app', 'etcdctl role add app']] },
  'role delete': { examples: [['Delete the role app', 'etcdctl role delete app']] },
  'role get': { examples: [['See which keys the role app may use', 'etcdctl role get app']] },
  'role list': { examples: [['Print the name of each role', 'etcdctl role list']] },
  'role grant-permission': {
    examples: [['Let app read and write below /app/', 'etcdctl role grant-permission app readwrite /app/ --prefix']],
  },
  'role revoke-permission': {
    examples: [['Take away the permission for /app/', 'etcdctl role revoke-permission app /app/ --prefix']],
  },
  'user add': {
    examples: [
      ['Add a user, and type the password at a prompt', 'etcdctl user add alice'],
      ['Take the password from a file', 'etcdctl user add alice --interactive=false <password.txt'],
      ['Add a user who logs in with a certificate', 'etcdctl user add backup --no-password'],
    ],
  },
  'user delete': { examples: [['Delete the user alice', 'etcdctl user delete alice']] },
  'user get': { examples: [['See the roles of alice, with their permissions', 'etcdctl user get alice --detail']] },
  'user list': { examples: [['Print the name of each user', 'etcdctl user list']] },
  'user passwd': { examples: [['Type a new password at a prompt', 'etcdctl user passwd alice']] },
  'user grant-role': { examples: [['Give the role app to alice', 'etcdctl user grant-role alice app']] },
  'user revoke-role': { examples: [['Take the role app from alice', 'etcdctl user revoke-role alice app']] },
};
