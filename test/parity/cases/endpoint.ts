import type { Case } from '../harness/case.ts';
import { inEveryFormat } from '../harness/formats.ts';

const ENDPOINTS = '--endpoints=$EP,$EP2,$EP3';
const ONE_DEAD = '--endpoints=$EP,$DEAD --command-timeout=2s';
const SEED = 'etcdctl put a 1';
const ARRIVAL = ['durations', 'any order of lines', 'any order of objects', 'any order of blocks'] as const;

const healthCases: readonly Case[] = [
  ...inEveryFormat(76, { line: 'etcdctl endpoint health', rules: ['durations'] }),
  ...inEveryFormat(
    76,
    { line: `etcdctl endpoint health ${ONE_DEAD}`, rules: ARRIVAL },
    { simple: { covers: ['row 61'] } },
  ),
  ...inEveryFormat(
    76,
    { line: `etcdctl endpoint health --cluster`, on: 'three', rules: ARRIVAL },
    { simple: { covers: ['B-052'] } },
  ),
  ...inEveryFormat(76, {
    name: 'endpoint health with an alarm',
    line: 'etcdctl endpoint health',
    prepare: [['maintenance/alarm', { action: 'ACTIVATE', memberID: '17975581944271693515', alarm: 'NOSPACE' }]],
    since: '3.5',
    rules: ['durations'],
  }),
  {
    line: 'etcdctl endpoint health ignored',
    covers: ['B-051'],
    rules: ['durations'],
  },
  {
    name: 'endpoint health with a dead endpoint after a space',
    line: 'ETCDCTL_API=3 etcdctl endpoint health --command-timeout=2s --endpoints $EP $DEAD',
    bare: true,
    covers: ['B-051'],
    rules: ['durations'],
  },
  {
    line: 'etcdctl endpoint health --endpoints=$DEAD --command-timeout=500ms',
    covers: ['B-051'],
    rules: ['durations'],
  },
  {
    line: 'etcdctl endpoint health --cluster --endpoints=$DEAD --command-timeout=500ms',
    covers: ['B-052'],
  },
];

const statusCases: readonly Case[] = [
  ...inEveryFormat(
    81,
    { line: 'etcdctl endpoint status', setup: SEED, rules: ['database size', 'raft index'] },
    {
      protobuf: { covers: ['row 14'] },
    },
  ),
  ...inEveryFormat(81, {
    line: `etcdctl endpoint status ${ENDPOINTS}`,
    on: 'three',
    rules: ['database size', 'raft index'],
  }),
  {
    line: 'etcdctl endpoint status --cluster -w table',
    on: 'three',
    rules: ['database size', 'raft index'],
    covers: ['B-054'],
  },
  {
    line: `etcdctl endpoint status ${ONE_DEAD}`,
    rules: ['database size', 'raft index'],
    covers: ['B-053'],
  },
  {
    line: `etcdctl endpoint status ${ONE_DEAD} -w table`,
    rules: ['database size', 'raft index'],
    covers: ['B-053'],
  },
  {
    line: 'etcdctl endpoint status --endpoints=$DEAD --command-timeout=500ms -w json',
    covers: ['B-053'],
  },
  {
    name: 'endpoint status with an alarm',
    line: 'etcdctl endpoint status -w json',
    prepare: [['maintenance/alarm', { action: 'ACTIVATE', memberID: '17975581944271693515', alarm: 'NOSPACE' }]],
    rules: ['database size', 'raft index'],
    covers: ['B-053'],
  },
  {
    name: 'endpoint status with an alarm, simple',
    line: 'etcdctl endpoint status',
    prepare: [['maintenance/alarm', { action: 'ACTIVATE', memberID: '17975581944271693515', alarm: 'NOSPACE' }]],
    rules: ['database size', 'raft index'],
    covers: ['B-053'],
  },
  {
    line: 'etcdctl endpoint status --hex -w fields',
    rules: ['database size', 'raft index'],
    versions: ['hex in fields'],
    covers: ['B-053', 'A-004'],
  },
];

const hashCases: readonly Case[] = [
  ...inEveryFormat(86, { line: 'etcdctl endpoint hashkv', setup: SEED, rules: ['hash'] }),
  {
    line: 'etcdctl endpoint hashkv --cluster',
    on: 'three',
    // The health check makes a linearizable read at each member, so each has applied the put.
    setup: `${SEED}; etcdctl endpoint health --cluster`,
    rules: ['hash'],
    covers: ['B-056'],
  },
  {
    line: 'etcdctl endpoint hashkv --rev=$R',
    setup: `${SEED}; R=$(revision); etcdctl put b 1`,
    rules: ['hash'],
    covers: ['B-057'],
  },
  { line: 'etcdctl endpoint hashkv --rev=999999', covers: ['B-057'] },
  {
    line: `etcdctl endpoint hashkv ${ONE_DEAD}`,
    rules: ['hash'],
    covers: ['B-055'],
  },
  {
    line: `etcdctl endpoint hashkv ${ONE_DEAD} -w fields`,
    rules: ['hash'],
    covers: ['B-055'],
  },
  {
    line: 'etcdctl endpoint hashkv --endpoints=$DEAD --command-timeout=500ms -w json',
    covers: ['B-055'],
  },
];

const ONE_EMPTY = '--endpoints=,$EP --command-timeout=2s';

const emptyEntryCases: readonly Case[] = [
  { line: `etcdctl endpoint health ${ONE_EMPTY}`, rules: ARRIVAL, since: '3.5', covers: ['A-001'] },
  {
    line: `etcdctl endpoint status ${ONE_EMPTY}`,
    rules: ['database size', 'raft index'],
    since: '3.6',
    covers: ['B-053'],
  },
  { line: `etcdctl endpoint hashkv ${ONE_EMPTY}`, rules: ['hash'], since: '3.6', covers: ['B-055'] },
  { line: `etcdctl defrag ${ONE_EMPTY}`, rules: ['durations'], since: '3.6', covers: ['B-046'] },
  { line: 'etcdctl endpoint health --endpoints=,, --command-timeout=500ms', since: '3.5', covers: ['A-001'] },
  { line: 'etcdctl endpoint health --endpoints=', since: '3.5', covers: ['A-001'] },
  { line: 'etcdctl endpoint health --cluster --endpoints=$EP,', rules: ARRIVAL, since: '3.5', covers: ['B-052'] },
];

export const endpointCases: readonly Case[] = [...healthCases, ...statusCases, ...hashCases, ...emptyEntryCases];
