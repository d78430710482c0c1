/** Each behaviour that differs between etcd's releases has an upgrade rule, or this list says why it needs none. */
import { expect, it } from 'vitest';
import { compareReleases, seriesOf } from '../../../../src/base/index.ts';
import { advisedRelease } from '../../../../src/ecosystem/upgrade/index.ts';
import { type RuleName, STEPS } from '../../../../src/ecosystem/upgrade/rules.ts';
import { type Feature, SINCE } from '../../../../src/protocol/wire/releases.ts';

/** `everyStep` is the code of an obstacle that depends on how a release was built, and so applies to each step. */
type Handling =
  { readonly rule: RuleName } | { readonly everyStep: 'certificate-outdated' } | { readonly none: string };

const ADDED = { none: 'it adds a request, field or flag, which existing clients and definitions do not use' };
const REPAIRED = { none: 'it repairs a fault, and the advised release of each series has the repair' };
const DERIVED = { none: "it is a conclusion about a member's peers or tools, and no behaviour of the release" };

const HANDLING: Readonly<Record<Feature, Handling>> = {
  authorityRequiresCertificates: { rule: 'certificates-required' },
  strictCertificates: { everyStep: 'certificate-outdated' },
  gatewayFlag: { rule: 'gateway-off-by-default' },
  membersInDatabase: { rule: 'former-members' },

  progressRequest: ADDED,
  learners: ADDED,
  statusSizeInUse: ADDED,
  statusErrors: ADDED,
  peerClientCertificate: ADDED,
  authStatus: ADDED,
  downgrade: ADDED,
  statusStorage: ADDED,
  hashRevision: ADDED,
  snapshotVersion: ADDED,
  rangeStream: ADDED,

  orderedProgress: REPAIRED,
  deletionsAtCompaction: REPAIRED,
  roleNameCheck: REPAIRED,
  readingTxnsPastQuota: REPAIRED,
  snapshotOfOpenFile: REPAIRED,

  onlyPeersWithLearners: DERIVED,
  peersWithKeysOnlyWithoutLeases: DERIVED,
  kubeadmCerts: DERIVED,

  gatewayWithConfigFile: { none: 'the gateway is on again, behind the same TLS and authentication as gRPC' },
  statusAppliedIndex: { none: '`raftIndex` may be a few entries ahead of its old meaning, and nothing is refused' },
  linearizableMemberList: { none: 'it applies only if the client asks for it, which no setting of a member changes' },
  keysOnlyWithoutLeases: {
    none: 'only the code of a client shows whether it reads these leases, and no setting keeps them',
  },
  addWhileDegraded: { none: 'it accepts a request that was refused, and an upgrade adds no member' },
};

it('each entry of the table of releases has an upgrade rule, or a reason for none', () => {
  expect(Object.keys(HANDLING).toSorted()).toEqual(Object.keys(SINCE).toSorted());
});

const entries = Object.entries(SINCE).map(([name, releases]) => ({ name, releases, how: HANDLING[name as Feature] }));

it('the rule of an entry belongs to the step that brings its behaviour', () => {
  const misplaced = entries.filter(
    ({ releases, how }) =>
      how && 'rule' in how && !STEPS.find(({ to }) => to === seriesOf(releases[0]))?.rules[how.rule],
  );
  expect(misplaced).toEqual([]);
});

it('no step to an advised release loses a repair', () => {
  const repairs = entries.flatMap(({ releases, how }) => (how === REPAIRED ? releases : []));
  expect(repairs.filter((release) => compareReleases(advisedRelease(release), release) < 0)).toEqual([]);
});
