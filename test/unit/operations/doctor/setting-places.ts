/** The rule for fixes that name a setting. `describeCause` applies it to every scene of the catalogue. */
import { nodeAdvice } from '../../../../src/cli/commands/doctor/node-advice.ts';
import type { LocalNode } from '../../../../src/host/machine/facts/index.ts';
import { findLocalMember } from '../../../../src/host/machine/index.ts';
import { examine } from '../../../../src/operations/doctor/engine.ts';
import type { Facts } from '../../../../src/operations/doctor/evidence/facts.ts';
import { memoize } from '../../../../src/operations/doctor/memoize.ts';
import type { CheckName, FixLine } from '../../../../src/operations/doctor/report.ts';
import { findFlag } from '../../../../src/server/process/flags/table.ts';
import { manifest } from '../../../support/host/node-layouts.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { nodeOf } from './node-facts.ts';

const UNIT = '/etc/systemd/system/etcd.service';
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const unit = (args: string) => `[Service]\nEnvironmentFile=-/etc/member.env\nExecStart=/usr/bin/etcd ${args}\n`;

/** The first file of each layout is the place that etcd reads. */
const LAYOUTS = {
  flag: { [UNIT]: unit('--name=m1') },
  variable: { '/etc/member.env': 'ETCD_NAME=m1\n', [UNIT]: unit('') },
  key: { '/etc/member.yml': 'name: m1\n', [UNIT]: unit('--data-dir=/ignored --config-file=/etc/member.yml') },
  manifest: { [MANIFEST]: manifest('etcd', [{ name: 'etcd', command: ['etcd', '--name=m1'] }]) },
};
export const PLACES = ['flag', 'variable', 'key', 'manifest'] as const;
type Place = (typeof PLACES)[number];

const definedIn = memoize((place: Place) => {
  const root = new NodeRoot(LAYOUTS[place]);
  const local = findLocalMember({ env: {}, userId: undefined }, { root: root.path, member: '' });
  const { kind, source } = local.definition!;
  return { kind, source, advice: nodeAdvice(local, local.definition!, local.advice!) };
});

/** Gives a node the real advice for a place. */
export function withPlace(node: LocalNode, place: Place): LocalNode {
  const { advice, ...definition } = definedIn(place);
  return { ...node, advice, settings: { ...node.settings, ...definition } };
}

export const wordsIn = (lines: readonly FixLine[]): string =>
  lines
    .flatMap(({ kind, text }) => (kind === 'command' ? [] : text))
    .join(' ')
    .replaceAll(/`[^`]*`/g, '');

export const flagsIn = (words: string): string[] =>
  [...words.matchAll(/--([\w*-]+)/g)].flatMap(([, flag = '']) => (findFlag(flag) || flag.endsWith('*') ? flag : []));

/** @param words a fix that names a setting, without its commands */
export function faultsInPlace(words: string, place: Place): string[] {
  const [file = ''] = Object.keys(LAYOUTS[place]);
  const whileMoved = /stop etcd by moving \S+ there(.*?)(let the kubelet|manifest back)/.exec(words)?.[1];
  return [
    ...(words.includes(file) ? [] : [`${file} is not named`]),
    ...(['variable', 'key'].includes(place) && flagsIn(words).length > 0 ? [`a ${place} is written as a flag`] : []),
    ...(whileMoved?.includes(file) ? ['the manifest is edited where it no longer lies'] : []),
  ].map((fault) => `${fault}: ${words}`);
}

/** Runs a scene on the host of m1 with each place, and returns the fixes that would not take effect there. */
export async function faultsInPlaces(scene: Facts, checks: readonly CheckName[]): Promise<string[]> {
  const node = scene.node ?? nodeOf();
  const fixesOn = async (changed: LocalNode) =>
    (await examine({ ...scene, node: changed }, checks)).findings
      .filter(({ member = 'm1' }) => member === 'm1')
      .map(({ fix = '', fixLines = [{ kind: 'text', text: fix } as const] }) => wordsIn(fixLines));
  // A fix that names a file of the scene itself corrects the spelling of a setting in that file.
  const hasSetting = (await fixesOn(withPlace(node, 'flag'))).map(
    (words) => flagsIn(words).length > 0 && !node.settings.settings.some(({ file }) => words.includes(file)),
  );
  const faults: string[] = [];
  for (const place of hasSetting.includes(true) ? PLACES : []) {
    const fixes = await fixesOn(withPlace(node, place));
    faults.push(...fixes.flatMap((words, at) => (hasSetting[at] ? faultsInPlace(words, place) : [])));
  }
  return faults;
}
