/** Settings that keep the node's member from starting, or that make its next start differ from its last start. */
import { systemCommand } from '../../../base/index.ts';
import { differenceText, isOn, isSet, type SettingMistake, settingOf } from '../../../host/machine/facts/index.ts';
import { fromLog } from '../advice/logged.ts';
import { andStart, stepsAhead, storedSeries } from '../advice/restart.ts';
import { type Refusal, refusalOf, refusedCombinations, refusedListeners, renameFix } from '../advice/settings.ts';
import { advisory, type Detections, failure, forEach, listed, warning } from '../cause.ts';
import type { Facts } from '../evidence/facts.ts';
import { loggedProblems } from '../evidence/logged.ts';
import { GATEWAY_FLAG, isOffByDefault } from '../evidence/node/gateway.ts';
import { type Situation, situations } from '../evidence/node/situation.ts';
import { inline, inTurn, phrase } from '../fix.ts';
import { laterReleaseOf } from '../../../base/etcd/releases.ts';

function refusals({ node, isRunning }: Situation, refused: readonly Refusal[], suffix = ''): Detections {
  const text = `${isRunning ? 'its next start fails: ' : ''}${refused.map((each) => each.text).join('; ')}${suffix}`;
  const steps = [...refused.map(({ fix }) => fix), node.advice.reload, isRunning ? undefined : node.advice.start];
  const predicts = refused.every((each) => each.predicts) ? refused.flatMap((each) => each.predicts ?? []) : undefined;
  const faults = refused.flatMap((each) => each.faults ?? []);
  return refused.length > 0 && { text, fix: inTurn(...steps), predicts, faults };
}

/** The running process shows that etcd accepts the settings that it has, so only other settings can be refused. */
const isUntried = ({ node, isRunning }: Situation, mistake: SettingMistake): boolean =>
  !isRunning ||
  mistake.kind === 'second-command' ||
  ('setting' in mistake &&
    node.process !== undefined &&
    settingOf(node.process, mistake.setting.flag)?.value !== mistake.setting.value);

/**
 * etcd logs only the first setting that it refuses. That setting shows which release was started, so the definition
 * shows all other settings that this release refuses too.
 */
async function refusedByLoggedRelease(facts: Facts): Promise<Detections> {
  const ending = (await loggedProblems(facts)).find(
    ({ isEnding, event }) => isEnding && event.code === 'setting-refused',
  );
  const situation = ending?.member.situation;
  const flag = ending?.event.details.setting
    ?.replace(/^(--|ETCD_)/, '')
    .toLowerCase()
    .replaceAll('_', '-');
  const all = situation === undefined || situation.node.isGenerated ? [] : situation.node.refusedSettings;
  const since = all.find((each) => each.flag === flag)?.since;
  if (situation === undefined || since === undefined) return undefined;
  const refused = all.filter((each) => stepsAhead(each, since) <= 0);
  const found = refusals({ ...situation, isRunning: false }, refused);
  const logged = ending?.event;
  return listed(found).map((each) => ({ ...each, subject: situation.subject, explainsEnd: true, logged }));
}

export const settingRefused = failure('setting-refused', {
  summary:
    "The manifest or unit file has a misspelt flag, an invalid value, or another setting that is refused by every etcd release that can read the member's data. That includes an election timeout below five heartbeat intervals or above 50 s, an `https://` listener without a certificate, a listener at a host name or at a port that another listener covers, a missing `WorkingDirectory`, and a second `ExecStart`.",
  explains: ['member-stopped'],
  node: forEach(situations, (situation) => {
    const { node, isRunning } = situation;
    if (node.isGenerated) return false;
    // A later release may have flags that we do not know.
    const isLater = (): boolean => laterReleaseOf(node.data?.clusterVersion()) !== undefined;
    const known = node.mistakes().filter(({ kind }) => kind !== 'unknown' || !isLater());
    const mistakes = known.flatMap((each) => (isUntried(situation, each) && refusalOf(each, node)) || []);
    if (isRunning) return refusals(situation, mistakes);
    const series = node.refusedSettings.length > 0 ? storedSeries(situation) : undefined;
    const certain = node.refusedSettings.filter((each) => series !== undefined && stepsAhead(each, series) <= 0);
    return [
      refusals(situation, [...mistakes, ...refusedCombinations(node)]),
      refusals(situation, refusedListeners(node)),
      refusals(situation, certain, `. Its data needs etcd ${series} or later`),
    ];
  }),
  log: async (facts) => (await refusedByLoggedRelease(facts)) ?? fromLog('setting-refused')(facts),
});

export const settingIgnored = warning('setting-ignored', {
  summary: 'The manifest or unit file has a misspelt variable or key, which etcd ignores.',
  node: forEach(situations, ({ node, stored, isRunning }) =>
    (node.isGenerated ? [] : node.mistakes()).map((mistake) => {
      if (mistake.kind !== 'unknown' || mistake.setting.kind === 'flag') return false;
      const { setting, meant } = mistake;
      if (meant === undefined || isSet(node.settings, meant)) return false;
      const text = `etcd ignores ${setting.name} in ${setting.file}, which looks like a misspelling`;
      const rename = inTurn(renameFix(setting, meant), node.advice.reload, isRunning ? node.advice.restart : undefined);
      // Without --data-dir, the member's name is the name of its data directory too.
      const movesData = meant === 'name' ? !isSet(node.settings, 'data-dir') : /^(data|wal)-dir$/.test(meant);
      if (!movesData || stored?.kind === 'empty') return { text, fix: rename };
      const keep = `remove ${setting.name} from ${setting.file}, because etcd now uses ${node.data?.path ?? 'another folder'}, and would leave that data behind`;
      return { text, fix: phrase`${keep}. Only if the intended folder has the data that you want, ${rename}` };
    }),
  ),
});

export const forceNewCluster = failure('force-new-cluster', {
  summary: 'The manifest or unit file still has `--force-new-cluster`. In a cluster of one member, this is a warning.',
  explains: ['member-stopped'],
  node: forEach(situations, (situation) => {
    const { node, own, storedList } = situation;
    if (node.isGenerated || !isOn(node.settings, 'force-new-cluster')) return false;
    const size = own?.cluster.members.length ?? storedList?.members.length ?? 1;
    const effect =
      size > 1
        ? 'its next start drops the other members and splits the cluster'
        : 'each start drops any members that have been added';
    const remove = node.advice.change({ 'force-new-cluster': undefined });
    return {
      level: size > 1 ? 'fail' : 'warn',
      text: `${settingOf(node.settings, 'force-new-cluster')?.file} has --force-new-cluster, so ${effect}`,
      fix:
        own === undefined
          ? phrase`unless you are recovering from a lost quorum now, ${andStart(situation, remove)}`
          : remove,
    };
  }),
});

export const definitionDiffers = warning('definition-differs', {
  summary: 'The process runs with settings that differ from its manifest or unit file, or that file cannot be read.',
  node: forEach(situations, ({ node }) => {
    const { differences, definitionError, advice, unmountedData } = node;
    // The restart that applies the definition would leave the member without its data, or fail.
    if (unmountedData !== undefined || node.mistakes().some(({ kind }) => kind === 'second-command')) return false;
    if (definitionError !== undefined)
      return {
        text: `it runs, but its manifest or unit file cannot be read: ${definitionError}`,
        fix: 'correct that file before the next start',
      };
    const fix = phrase`if the manifest or unit file is right, ${inTurn(advice.reload, advice.restart)}; otherwise change the file back`;
    return differences.map((each) => ({ text: differenceText(each), fix }));
  }),
});

export const duplicateManifest = warning('duplicate-manifest', {
  summary: "The kubelet's folder has a second manifest of etcd, such as `etcd.yaml.bak`.",
  // While the kubelet runs the copy, no restart applies an edit of the manifest.
  explains: ['member-stopped', 'definition-differs'],
  node: forEach(situations, ({ node }) =>
    node.duplicates.map((path) => ({
      text: `the kubelet also reads ${path}. It may start etcd from that copy instead of ${node.settings.source}, and even an identical copy can make it stop etcd`,
      fix: phrase`move it out of that folder with ${inline(systemCommand('mv', path, 'FOLDER'))}`,
      values: { path },
    })),
  ),
});

export const gatewayOff = advisory('gateway-off', {
  summary: 'etcd 3.4 has turned its JSON gateway off, although nobody has asked for that.',
  node: forEach(situations, ({ node: { advice }, settings, own }) => {
    if (own === undefined || !isOffByDefault(settings, own.status.version)) return false;
    return {
      text: `etcd 3.4 turns its JSON gateway off because ${settings.configFile} does not set ${GATEWAY_FLAG}, so HTTP requests to /v3/ get "404 page not found"`,
      fix: phrase`if a client uses the gateway, ${inTurn(advice.change({ [GATEWAY_FLAG]: 'true' }), advice.restart)}`,
    };
  }),
});
