import { describe, expect, it } from 'vitest';
import { unmountedData } from '../../../../../src/host/machine/examine/container.ts';
import type { LocalMember } from '../../../../../src/host/machine/member/local-member.ts';
import { examine } from '../../../../../src/operations/doctor/engine.ts';
import type { LocalNode } from '../../../../../src/host/machine/facts/index.ts';
import { NodeRoot } from '../../../../support/host/node-root.ts';
import { factsOf } from '../facts.ts';
import { dataOf, nodeOf, settingsOf } from '../node-facts.ts';
import { describeCause } from './describe-cause.ts';

const onNode = (changes: Partial<LocalNode>) => factsOf(undefined, { node: nodeOf({ data: dataOf(0n), ...changes }) });
const inLayer = { unmountedData: { path: '/data', isInUse: true } };
const atNextStart = { unmountedData: { path: '/data', isInUse: false } };

describeCause('data-outside-volumes', {
  reports: {
    "data in the container's own layer": [
      () => onNode(inLayer),
      { fix: expect.stringMatching(/^before you restart.*snapshot save/) },
    ],
    'a manifest whose next start has no volume for the data': [
      () => onNode(atNextStart),
      { fix: expect.stringMatching(/^mount the node's folder/) },
    ],
    "data in the container's own layer, with generated settings": () => onNode({ ...inLayer, isGenerated: true }),
  },
  ignores: {
    'data on a volume': () => onNode({}),
    'a manifest without a volume that is generated again at each start': () =>
      onNode({ ...atNextStart, isGenerated: true }),
  },
});

it("the fix that saves the container's data comes first, and no fix applies the definition by a restart", async () => {
  const settings = settingsOf({ 'listen-peer-urls': 'https://10.0.0.9:2380' });
  const { findings } = await examine(
    onNode({ ...inLayer, settings, differences: [{ kind: 'edited-file', flag: 'config-file', file: 'etcd.yaml' }] }),
    ['node'],
  );
  expect(findings.map(({ code }) => code)).toEqual(['data-outside-volumes', 'address-not-on-node']);
});

describe('finding the mount of a data directory', () => {
  const mount = (point: string, type: string): string => `1 0 0:1 / ${point} rw shared:1 - ${type} source rw\n`;
  const definition = (dataDir: string) => ({
    gaps: [],
    settings: [{ kind: 'flag', flag: 'data-dir', value: dataDir }],
  });

  it.each([
    ['in the layer of a container', mount('/', 'overlay') + mount('/var/lib/etcd', 'ext4'), true],
    ['on a volume of a container', mount('/', 'overlay') + mount('/var/lib', 'ext4'), false],
    ['on a volume with a space in its path', mount('/', 'overlay') + mount('/var/lib/etcd\\040new', 'ext4'), false],
    ['on the root file system of a host', mount('/', 'ext4'), false],
  ])('for a process whose data directory is %s, unmountedData is set only in a layer', (_, table, isInLayer) => {
    const source = new NodeRoot({ '/proc/7/mountinfo': table }).at('/proc/7');
    const running = { ...definition('/var/lib/etcd new'), source, dataDir: `${source}/root/var/lib/etcd new` };
    const expected = isInLayer ? { path: '/var/lib/etcd new', isInUse: true } : undefined;
    expect(unmountedData({ running } as unknown as LocalMember)).toEqual(expected);
  });

  it("a manifest's directory without a volume counts only if the process does not already run with it", () => {
    const nextStart = { containerOnlyDirectories: ['/data'] };
    const withProcess = (running: object | undefined) =>
      unmountedData({ running, nextStart } as unknown as LocalMember);
    expect(withProcess(undefined)).toEqual({ path: '/data', isInUse: false });
    expect(withProcess(definition('/var/lib/etcd'))).toEqual({ path: '/data', isInUse: false });
    expect(withProcess(definition('/data'))).toBeUndefined();
  });
});
