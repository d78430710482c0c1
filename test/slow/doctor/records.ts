/** Writes the records that systemd, the kubelet or Docker would leave on the member's node. */
import { chmodSync, rmSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../../src/base/index.ts';
import { commandOf, put } from '../../integration/operations/doctor/incidents/on-node.ts';
import type { Host, Scene } from '../../integration/operations/doctor/incidents/scene.ts';
import type { Setup, Truth } from '../../support/doctor-judge/truth.ts';
import { shellQuote } from '../../support/processes/run.ts';
import { type Diary, written } from './diary.ts';

export const UNIT = 'etcd.service';
/** The kubelet removes the logs of older containers. */
const KEPT_LOGS = 2;

export interface Start {
  timeMs: number;
  end?: { timeMs: number; readonly status: number };
  /** A planned stop or an edit begins a new series. It is another pod, and Docker's counter begins again. */
  readonly series: number;
  /** Each version of the settings is another container of Docker. */
  readonly definition: number;
}

export type Counts = Pick<Truth, 'countedEnds' | 'lacksRecords'>;

interface Records {
  readonly scene: Scene;
  readonly setup: Setup;
  readonly host: Host;
  readonly diary: Diary;
  readonly starts: readonly Start[];
  readonly editedMs: number;
}

const lastSeries = (starts: readonly Start[]): Start[] =>
  starts.filter(({ series }) => series === starts.at(-1)?.series);

export function countsOf({ supervisor }: Setup, starts: readonly Start[], diary: Diary): Counts {
  const kept = supervisor === 'kubelet' ? starts.slice(-KEPT_LOGS) : supervisor === 'docker-local' ? [] : starts;
  const firstLineOf = (start: Start) => diary.lines.find(({ run }) => run === starts.indexOf(start) + 1);
  const hasLines = (start: Start): boolean =>
    kept.includes(start) && diary.current.some((line) => line === firstLineOf(start));
  const counted = lastSeries(starts).filter(({ end }) => end !== undefined);
  // The kubelet keeps the time of each start, so it shows which ends are old.
  const matters = ({ end }: Start): boolean => supervisor !== 'kubelet' || Date.now() - (end?.timeMs ?? 0) < 3600_000;
  return { countedEnds: counted.length, lacksRecords: counted.some((start) => matters(start) && !hasLines(start)) };
}

/** Expects a manifest and a process, as `onNode` writes them. Returns the words in front of etcdctl. */
export function writeRecords(records: Records): string[] {
  const { scene, setup } = records;
  remove(scene, '/var');
  if (setup.supervisor !== 'kubelet') remove(scene, '/etc/kubernetes');
  if (setup.supervisor === 'systemd') return writeUnit(records);
  if (setup.supervisor === 'kubelet') writePod(records);
  else writeContainer(records);
  return [];
}

const remove = (scene: Scene, path: string): void =>
  rmSync(join(scene.directory, path), { recursive: true, force: true });

function putAt(scene: Scene, path: string, content: string, timeMs: number): void {
  utimesSync(put(scene, path, content), new Date(timeMs), new Date(timeMs));
}

function writePod({ scene, setup, diary, starts }: Records): void {
  const ofPod = lastSeries(starts);
  const uid = String(ofPod[0]?.series).padStart(32, 'a');
  for (const [number, start] of ofPod.entries()) {
    putAt(scene, `/var/lib/kubelet/pods/${uid}/containers/etcd/${number}`, '', start.timeMs);
    const lines = diary.current.filter(({ run }) => run === starts.indexOf(start) + 1);
    if (number >= ofPod.length - KEPT_LOGS)
      put(scene, `/var/log/pods/default_etcd-m1_${uid}/etcd/${number}.log`, written(lines, 'cri', setup.zone));
  }
}

/** The fields are those of Docker 20.10, for a container with `--restart=always` in the host's network. */
function writeContainer({ scene, setup, host, diary, starts, editedMs }: Records): void {
  const last = starts.at(-1);
  if (last === undefined) return;
  const own = starts.filter(({ definition }) => definition === last.definition);
  const id = String(last.definition).padStart(64, 'a');
  const folder = `/var/lib/docker/containers/${id}`;
  const isRestarting = last.end !== undefined && last.end.status !== 0;
  const finishedMs = own.findLast(({ end }) => end !== undefined)?.end?.timeMs;
  const [Path, ...Args] = commandOf(scene, host);
  const data = host.dataDir.replace(scene.directory, '');
  const config = {
    ID: id,
    Name: '/etcd',
    Created: new Date(editedMs),
    Path,
    Args,
    Config: { Image: 'etcd:1' },
    State: {
      Running: last.end === undefined || isRestarting,
      Restarting: isRestarting,
      Pid: last.end === undefined ? 100 : 0,
      ExitCode: last.end?.status ?? 0,
      StartedAt: new Date(last.timeMs),
      FinishedAt: finishedMs === undefined ? '0001-01-01T00:00:00Z' : new Date(finishedMs),
    },
    RestartCount: lastSeries(starts).length - 1 + Number(isRestarting),
    HasBeenManuallyStopped: last.end?.status === 0,
    MountPoints: { [data]: { Source: data, Destination: data, RW: true, Type: 'bind' } },
  };
  const driver = setup.supervisor === 'docker' ? 'json-file' : 'local';
  const hostConfig = { NetworkMode: 'host', RestartPolicy: { Name: 'always' }, LogConfig: { Type: driver } };
  put(scene, `${folder}/config.v2.json`, JSON.stringify(config));
  putAt(scene, `${folder}/hostconfig.json`, JSON.stringify(hostConfig), last.end?.timeMs ?? last.timeMs);
  const lines = diary.current.filter(({ run }) => run > starts.length - own.length);
  if (driver === 'json-file') put(scene, `${folder}/${id}-json.log`, written(lines, 'docker', setup.zone));
  if (!host.process.alive) return;
  put(scene, '/proc/100/cgroup', `0::/system.slice/docker-${id}.scope\n`);
  symlinkSync(scene.directory, join(scene.directory, '/proc/100/root'));
}

/** doctor runs only the system's journalctl, so it runs in a mount namespace in which a script has that path. */
function writeUnit({ scene, setup, host, diary, editedMs }: Records): string[] {
  const unit = `[Service]\nType=notify\nExecStart=/usr/bin/${commandOf(scene, host)
    .map((word) => shellWord(word))
    .join(' ')}\n`;
  putAt(scene, `/etc/systemd/system/${UNIT}`, unit, editedMs);
  const journal = put(scene, '/var/log/journal/all.json', written(diary.current, 'systemd', setup.zone));
  const answers = `*' UNIT='*) grep '"UNIT"' ${shellQuote(journal)};; *' --unit=${UNIT}'*) cat ${shellQuote(journal)};;`;
  const script = put(scene, '/bin/journalctl', `#!/bin/sh\ncase "$*" in ${answers} esac\nexit 0\n`);
  chmodSync(script, 0o755);
  const mount = `mount --bind ${shellQuote(script)} /usr/bin/journalctl && exec "$@"`;
  return ['unshare', '--map-root-user', '--mount', 'sh', '-c', mount, 'sh'];
}
