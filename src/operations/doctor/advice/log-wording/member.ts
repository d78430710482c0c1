/** The rules about a member's own settings, system, membership and data. */
import { etcdctl, etcdctlAt, shell } from '../../../../base/index.ts';
import { CERTIFICATES, certificate, MEMBERSHIP, type Wording, type Wordings, type Words } from './wording.ts';
import { bare, type Fix, inline, orRecover, phrase, variant } from '../../fix.ts';

const askOthers = (): Fix =>
  orRecover(
    phrase`run ${inline(etcdctl`doctor --only-endpoints=${'URL'}`)} with the URL of a member that works. It shows whether the other members have a quorum, and how this member can join them again`,
  );
const membership = (says: string, fix: Fix): Wording => ({ says, fix, examines: true, coveredBy: MEMBERSHIP });
const damage = (says: string, { inspect }: Words): Wording => ({
  says,
  fix: phrase`delete none of its files, and follow the steps that ${inline(inspect)} prints`,
  examines: true,
  // `inspect` would only lead back to doctor.
  coveredBy: MEMBERSHIP,
});
const noSpace = (): Wording => ({
  says: 'its database has reached the quota, so the cluster refuses writes until the alarm NOSPACE is disarmed',
  fix: phrase`if ${inline(etcdctl`alarm list`)} still shows the alarm, run ${inline(etcdctl`doctor`)} against the cluster, which says how to make room`,
});
const unwritable = (says: string): Wording => ({
  says,
  fix: "make the user that runs etcd the owner of the path that the line names. In a container, check the volume's owner and fsGroup. If the owner is right, check SELinux or AppArmor",
});

export const memberWordings = {
  'unknown-flag': (words) => ({
    says: `this release of etcd does not know the flag ${words.setting}`,
    fix: 'correct the spelling of that flag. If it belongs to another release of etcd, remove or rename it',
  }),
  'invalid-value': (words) => ({
    says: `the value of ${words.setting} is invalid`,
    fix: 'correct that value. Sizes are numbers of bytes, such as 8589934592, and URLs need a scheme and a port',
  }),
  'variable-and-flag': (words) => ({
    says: `${words.setting} is set both as a variable and as a flag`,
    fix: "remove one of the two from etcd's manifest or unit file",
  }),
  'name-in-listen-url': () => ({
    says: 'a URL at which it should listen has a host name or no host',
    fix: 'use an IP address or 0.0.0.0 in --listen-client-urls, --listen-peer-urls and --listen-metrics-urls',
  }),
  'invalid-settings': () => ({ says: 'etcd refuses its settings', fix: 'correct the setting that the line names' }),
  'tls-without-certificate': () => ({
    says: 'it should listen at an https URL, but has no certificate and key for that URL',
    fix: 'set --cert-file=FILE and --key-file=FILE for a client URL, or --peer-cert-file=FILE and --peer-key-file=FILE for a peer URL',
  }),
  'unsupported-architecture': () => ({
    says: "this release of etcd does not support the node's processor",
    fix: 'set the variable ETCD_UNSUPPORTED_ARCH as the line says, or use a release that supports the processor',
  }),
  'discovery-token-used': () => ({
    says: 'the discovery service has not accepted it. A member with its name or ID has used that token before',
    fix: 'if the member has run before, check that --data-dir leads to its data. For a new cluster, use a new token',
  }),
  'name-not-in-initial-cluster': () => ({
    says: 'its own name or peer URL does not match its entry in --initial-cluster',
    fix: 'make --initial-cluster contain NAME=URL with exactly the values of --name and --initial-advertise-peer-urls',
    coveredBy: MEMBERSHIP,
  }),
  'forced-new-cluster': () => ({
    says: 'it was started with --force-new-cluster, which removes all other members at each start',
    fix: 'once the recovery is done, remove --force-new-cluster',
  }),

  'port-in-use': () => ({
    says: 'the system says that a port at which it should listen is taken',
    fix: phrase`find the program at that port with ${inline('ss -ltnp')}, which is often a second etcd, and stop it. If there is none, check whether two of etcd's own listeners overlap, as 0.0.0.0 and 127.0.0.1 do, and whether etcd runs under an emulator for another processor`,
  }),
  'port-forbidden': () => ({
    says: 'the system does not allow it to listen at one of its ports',
    fix: 'use a port above 1023. If the port is above that already, check SELinux or AppArmor',
  }),
  'name-unknown-at-start': () => ({
    says: 'it cannot resolve a host name of a peer URL',
    fix: 'check the name that the line gives in DNS. In Kubernetes, the pod has to exist, and its headless service needs publishNotReadyAddresses',
  }),
  'address-not-on-node': () => ({
    says: "it should listen at an address that its node does not have. Probably the node's address has changed, or is not up yet, or is a public address of a NAT",
    fix: phrase`compare --listen-client-urls and --listen-peer-urls with ${inline('ip address')}, and give the node that address again or correct these settings`,
    coveredBy: ['peer-url-differs'],
  }),
  'certificate-file': () =>
    certificate(
      'it cannot load a certificate or key file',
      "correct the path in etcd's settings, and check that the file is PEM and that etcd's user can read it",
    ),
  'key-mismatch': () =>
    certificate('a certificate and its key do not belong together', 'install the key that belongs to the certificate'),

  'disk-full': () => ({
    says: 'its file system is full',
    fix: 'enlarge the file system, or free space on it outside the "member" directory',
  }),
  'read-only-disk': () => ({
    says: 'its file system is read-only. It was mounted that way, or the kernel has protected it after errors',
    fix: "check the mount's options and `dmesg`, and make the file system writable",
  }),
  'disk-error': () => ({
    says: 'its disk or file system reports errors',
    fix: 'check `dmesg` and the storage. Copy the data directory to a sound disk before you repair the file system',
    coveredBy: ['data-unreadable'],
  }),
  'no-permission': () => unwritable('it may not open one of its files'),
  'directory-unreadable': () => unwritable('it cannot list its data directory, probably for lack of permission'),
  'directory-mode': () => ({
    says: 'this release of etcd demands the mode 700 for its data directory',
    fix: phrase`run ${inline('chmod 700 DATA_DIR')}`,
  }),
  'out-of-files': () => ({
    says: 'it is short of file descriptors',
    fix: phrase`raise its limit (LimitNOFILE in a unit), and look for a client that leaks connections with ${inline('ss -tn')}`,
  }),
  'out-of-memory': () => ({
    says: 'the system has refused to give it memory',
    fix: phrase`give its node more memory, and remove any limit on its address space (${inline('ulimit -v')}). etcd maps about 10 GB for its database, which a 32-bit system cannot do`,
  }),

  'already-bootstrapped': () =>
    membership(
      'it was started without data, as a member of a new cluster, but the cluster already knows it. Probably its data is lost, or is not where --data-dir points',
      phrase`check --data-dir, and that its volume is mounted. If the data is gone, ${askOthers()}`,
    ),
  'entries-lost': () =>
    membership(
      'it has lost log entries that it had acknowledged. Probably its data directory was emptied, replaced or reverted',
      phrase`check --data-dir, and that its volume is mounted. If the data is gone, ${askOthers()}`,
    ),
  'not-added': () =>
    membership(
      "it wants to join, but its --initial-cluster differs from the cluster's member list. It was not added or was removed again, or that flag lacks or misspells a member",
      phrase`make --initial-cluster name exactly the members and peer URLs of ${inline(etcdctl`member list`)}. If that list lacks this member, ${variant(phrase`${inline(etcdctlAt({})`doctor --local`)} on its node shows how to add it safely`, 'local', askOthers())}`,
    ),
  'no-peer-answers': () => ({
    says: 'it has no data and wants to join an existing cluster, but no member of its --initial-cluster has answered',
    fix: 'check that those members run, and that it can reach their peer URLs. If it has had data, check --data-dir and its volume. Only a cluster that has never run needs --initial-cluster-state=new',
    examines: true,
    coveredBy: [...CERTIFICATES, 'peer-name-unresolved', 'peers-behind-proxy'],
  }),
  removed: () =>
    membership(
      'it was removed from the cluster, and cannot come back with its old data',
      phrase`keep its data for now, and ${askOthers()}`,
    ),
  'cluster-id-mismatch': ({ who }) => ({
    says: `it and ${who} belong to different clusters. One side was started as a new cluster, or with data of an earlier cluster. Both sides log this, so the log does not show which side is wrong`,
    fix: phrase`before you change any data, compare the sides: ${bare(etcdctl`doctor --only-endpoints=${'URL_OF_EACH_MEMBER'}`)}`,
    coveredBy: [...MEMBERSHIP, 'separate-clusters'],
  }),
  'member-id-mismatch': () => ({
    says: 'other members expect another member at its peer URL. Probably addresses were swapped or reused',
    fix: phrase`compare the peer URLs of ${inline(etcdctl`member list`)} with the addresses of the nodes`,
    coveredBy: ['peer-url-differs', ...MEMBERSHIP],
  }),
  'unknown-caller': ({ who }) => ({
    says: `it refuses the calls of ${who}, because its own member list has no such peer. Probably the caller was removed or belongs to another cluster, or this member's list is out of date`,
    fix: phrase`compare the member lists: ${bare(etcdctl`doctor --only-endpoints=${'URL_OF_EACH_MEMBER'}`)}`,
    coveredBy: ['peer-url-differs', 'separate-clusters', 'wrong-cluster', ...MEMBERSHIP],
  }),
  'removed-caller': ({ who }) => ({
    says: `it refuses the calls of ${who}, which was removed from the cluster and still uses its old data. A few such lines are normal just after a removal`,
    fix: phrase`stop the removed member. If it should belong to the cluster, keep its data for now, and ${askOthers()}`,
    coveredBy: MEMBERSHIP,
  }),
  'k3s-address-changed': () => ({
    says: "the member list has another name or address for this node than the node has now, as after a change of the node's address",
    fix: 'give the node the address and name that the line lists under "Found" again',
    coveredBy: ['address-not-on-node'],
  }),

  'data-of-newer-release': ({ release }) => ({
    says: 'its data was written by a later release of etcd than the release that was started',
    fix: release ? `install etcd ${release}` : 'install the release of etcd that last ran with this data',
    coveredBy: ['setting-refused'],
  }),
  'downgrade-pending': () => ({
    says: 'the cluster is being downgraded, and accepts only the release that is the target of the downgrade',
    fix: 'install the release that the line names as the target. Cancelling the downgrade does not let this member start, because its own data has recorded the downgrade',
  }),
  'cluster-of-other-release': () => ({
    says: 'its release is too far from the release of the cluster that it wants to join, or that cluster has never had a quorum',
    fix: 'install the release that the other members run. If it has that release, the other members need a quorum first',
    coveredBy: ['data-lost'],
  }),
  'v2-data': () => ({
    says: 'its data still has keys of the v2 API, which this release refuses',
    fix: phrase`start it with the previous release again, and follow the steps that ${inline(etcdctl`doctor --upgrade-to=3.6`)} prints`,
    examines: true,
  }),
  'v2-requests': ({ inspect, ownRelease = '3.6' }) => ({
    says: 'its write-ahead log still has requests of the v2 API, on which this release crashes',
    fix: phrase`start it once with the previous release and --snapshot-count=1, which drops them from the log. This prints all steps: ${bare(shell`${inspect} --upgrade-to=${ownRelease}`)}`,
    examines: true,
  }),

  'database-locked': () => ({
    says: 'it waits for its database. Another process holds the lock, or a large database opens slowly',
    fix: 'look for a second etcd, or a tool that has member/snap/db open, with `lslocks`, and stop it',
  }),
  'wal-locked': () => ({
    says: 'another process holds the lock on its write-ahead log',
    fix: 'look for a second etcd with the same data with `lslocks`, and stop it',
  }),
  'database-behind-snapshot': (words) =>
    damage('its database is missing, or older than its log, as after a power failure or a partial copy', words),
  'database-ahead-of-log': (words) =>
    damage('it refuses --force-new-cluster, because its database is ahead of its log, as after a crash', words),
  // On a full disk, etcd 3.3 panics in its database too.
  'database-damaged': (words) => ({
    ...damage('it cannot read its database, which is probably damaged', words),
    coveredBy: ['data-lost', 'disk-nearly-full'],
  }),
  'wal-missing': (words) => damage('files of its write-ahead log are missing, or do not fit its snapshot', words),
  'wal-damaged': (words) => damage('its write-ahead log is damaged', words),
  'hashes-differ': () => ({
    says: "the members' data differ. The log does not show whose data is right",
    fix: phrase`keep the data of all members, and compare it: ${bare(etcdctl`doctor --hash`)}`,
    examines: true,
    coveredBy: ['alarm-corrupt'],
  }),
  'corruption-alarm': () => ({
    says: "the alarm CORRUPT was raised because the members' data differ, so the cluster refuses writes",
    fix: phrase`keep the data of all members, and compare it: ${bare(etcdctl`doctor --hash`)}`,
    examines: true,
  }),
  'started-over-quota': () => ({
    ...noSpace(),
    says: 'its database was larger than its quota when it started, so the cluster refuses writes and raises the alarm NOSPACE',
  }),
  'quota-exceeded': noSpace,
  'request-without-space': noSpace,
} satisfies Wordings;
