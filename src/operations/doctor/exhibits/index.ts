/** exhibits/: chooses the evidence that the report shows. It never asks the catalogue of causes. */
import { quoteLine, type Run } from '../../../host/etcd-log/index.ts';
import type { PortHolder } from '../../../host/machine/facts/index.ts';
import { followsLeader } from '../../cluster/index.ts';
import { activeAlarms } from '../evidence/databases.ts';
import type { Facts } from '../evidence/facts.ts';
import { histories, type History } from '../evidence/histories.ts';
import { loggedMembers } from '../evidence/logged.ts';
import { blocks, listenUrls, portHolders, portsOf, rivalsOfFailedUnit } from '../evidence/node/ports.ts';
import { type Situation, situations } from '../evidence/node/situation.ts';
import { type EndedRun, isUnderPresentSettings } from '../evidence/restart-loop.ts';
import { memberName } from '../evidence/subject.ts';
import type { DataEvidence, MemberEvidence, PortUse } from '../member-evidence.ts';
import { linesOf } from './lines.ts';
import { definedSettings, loggedSettings, mentionsIn } from './mentions.ts';
import { endsOf, runEndOf } from './run-end.ts';

const MAX_PARTS = 8;
const WITHOUT_RUNS = {
  endCount: 0,
  isOfEndedRun: false,
  isEditedSince: false,
  lines: [],
  settings: [],
  names: [],
  probes: [],
};

export async function evidenceOf(facts: Facts): Promise<MemberEvidence[]> {
  const [all, [situation]] = await Promise.all([histories(facts), situations(facts)]);
  if (all.length > 0 || situation === undefined) return Promise.all(all.map((history) => ofHistory(facts, history)));
  const member = memberName(situation.subject);
  return [{ member, state: stateOf(situation), ...WITHOUT_RUNS, ...(await ofNode(facts, situation)) }];
}

function stateOf({ own, isRunning, node }: Situation): MemberEvidence['state'] {
  if (own && followsLeader(own)) return 'serving';
  return node.isStopped && !isRunning ? 'down' : 'unknown';
}

/** The last run may be a start that has left no record yet. */
const lastRecorded = ({ ended }: History): EndedRun | undefined =>
  ended.slice(-2).findLast(({ end, logged }) => end.kind !== 'unknown' || logged?.etcdLineCount) ?? ended.at(-1);

async function ofHistory(facts: Facts, history: History): Promise<MemberEvidence> {
  const { subject, condition, current, loop, situation, supervisor } = history;
  const ended = lastRecorded(history);
  const failed = (await loggedMembers(facts)).find((each) => each.ended === history.ended)?.failed;
  // A run that has only just begun says less than the run that has failed before it.
  const isAboutToFail =
    failed !== undefined &&
    failed === ended?.logged &&
    linesOf(history, current?.run).every(({ kind }) => kind !== 'error');
  const isOfEndedRun = ended !== undefined && (current === undefined || loop !== undefined || isAboutToFail);
  const run = isOfEndedRun ? ended : current?.run;
  const lines = linesOf(history, run);
  // A process does not show the file that its settings are from.
  const inEffect = situation?.node.differences.length === 0 ? situation.node.settings : situation?.settings;
  const settings = inEffect ? definedSettings(inEffect) : loggedSettings(run?.logged);
  const probes = isOfEndedRun && ended.end.kind === 'signal' ? (supervisor?.probing?.deadlines ?? []) : [];
  return {
    member: subject && memberName(subject),
    state: condition,
    version: run?.logged?.version ?? (isOfEndedRun ? undefined : history.version),
    ...endsOf(history),
    lastEnd: ended && runEndOf(ended, history),
    isOfEndedRun,
    lines,
    ...(await mentionsIn(lines, settings, situation?.node.network)),
    isEditedSince:
      isOfEndedRun &&
      supervisor?.showsEdits === true &&
      !isUnderPresentSettings(ended, { ...supervisor, sinceMs: undefined }),
    probes: probes.map(({ name, action }) => `${name}: ${action}`),
    listens: run?.logged && listensOf(run.logged),
    ...(situation ? await ofNode(facts, situation) : { ports: [] }),
  };
}

function listensOf({ listeners, settings }: Run): MemberEvidence['listens'] {
  const advertised = settings.get('advertise-client-urls')?.split(',') ?? [];
  return listeners.client.length + listeners.peer.length === 0 ? undefined : { ...listeners, advertised };
}

async function ofNode(
  facts: Facts,
  situation: Situation,
): Promise<Pick<MemberEvidence, 'program' | 'user' | 'ports' | 'data'>> {
  const { program, user } = situation.node;
  return {
    program: program ? quoteLine(program) : undefined,
    user,
    ports: await portUses(facts, situation),
    data: await dataOf(facts, situation),
  };
}

function holderOf(socket: PortHolder, rivals: readonly PortHolder[]): PortUse['holder'] {
  if (socket.process === undefined) return 'unknown';
  return socket.process.isMember && !rivals.includes(socket) ? 'member' : 'other';
}

async function alarmsOf(facts: Facts, { node, own }: Situation): Promise<DataEvidence['alarms']> {
  const live = own && (await activeAlarms(facts).catch(() => undefined))?.map(({ alarm }) => alarm);
  if (live?.length) return [...new Set(live)];
  return own && followsLeader(own) ? live : node.data?.alarms?.();
}

async function portUses(facts: Facts, { node, settings }: Situation): Promise<PortUse[]> {
  const [holders, rivals] = await Promise.all([portHolders(facts), rivalsOfFailedUnit(facts)]);
  if (holders === undefined) return [];
  const useOf = (socket: PortHolder): PortUse => {
    const { host, port, process } = socket;
    const holder = holderOf(socket, rivals);
    return { port: Number(port), holder, host, pid: process?.pid, program: process?.name, service: process?.service };
  };
  // Another member of the same host may use the same port at its own address.
  const urls = [node.settings, settings].flatMap(listenUrls);
  const relevant = holders.filter((each) => each.process?.isMember || urls.some((url) => blocks(each, url)));
  return portsOf(node.settings, settings).flatMap((port) => {
    const uses = relevant.filter((each) => each.port === port).map(useOf);
    return uses.length > 0 ? uses : [{ port: Number(port), holder: 'nobody' }];
  });
}

async function dataOf(facts: Facts, situation: Situation): Promise<DataEvidence | undefined> {
  const { data } = situation.node;
  if (data === undefined) return undefined;
  const contents = data.contents?.() ?? 'unreadable';
  const [fullest] = data.volumes().toSorted((a, b) => a.freeBytes - b.freeBytes);
  return {
    path: data.path,
    ...(typeof contents === 'string'
      ? { state: contents, parts: [] }
      : { state: 'present', ...contents, parts: contents.parts.slice(0, MAX_PARTS) }),
    freeBytes: fullest?.freeBytes,
    hasFreeInodes: fullest?.hasFreeInodes,
    alarms: await alarmsOf(facts, situation),
  };
}
