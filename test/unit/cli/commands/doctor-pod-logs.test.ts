import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { withText } from '../../../support/advice.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { CONTAINER, etcdLine, journalOf, nodeOf, podLog, recordsOf, timeAt, UID } from './node-records.ts';

describe("a static pod's log that is rotated, or that Docker keeps", () => {
  /** Writes the files of a container that Docker runs for the kubelet, and returns the path of its log. */
  function dockerRun(root: NodeRoot, State: object, driver = 'json-file', dataRoot = '/var/lib/docker'): string {
    const folder = `${dataRoot}/containers/${CONTAINER}`;
    const Labels = { 'io.kubernetes.pod.name': 'etcd-node1', 'io.kubernetes.container.logpath': podLog(UID, 3) };
    root.put(`${folder}/config.v2.json`, JSON.stringify({ Created: timeAt(0), State, Config: { Labels } }));
    root.put(`${folder}/hostconfig.json`, JSON.stringify({ LogConfig: { Type: driver } }));
    mkdirSync(dirname(root.at(podLog(UID, 3))), { recursive: true });
    return `${folder}/${CONTAINER}-json.log`;
  }
  const jsonLine = `${JSON.stringify({ log: etcdLine('3.3.15'), time: timeAt(0) })}\n`;
  const killed = { OOMKilled: true, ExitCode: 137, Error: '', StartedAt: timeAt(0), FinishedAt: timeAt(5) };

  it("with Docker, doctor follows the pod's link to the container's log and state", async () => {
    const root = await nodeOf('kubeadm');
    const log = dockerRun(root, killed, 'json-file', '/mnt/docker');
    root.put(log, jsonLine);
    root.link(podLog(UID, 3), log);
    const runs = [{ end: { kind: 'out-of-memory' } }];
    expect(await recordsOf(root)).toMatchObject({ versions: ['3.3.15'], supervisor: { runs } });
  });

  it("doctor quotes Docker's error for a pod's container that has neither an end time nor a log", async () => {
    const root = await nodeOf('kubeadm');
    const unset = '0001-01-01T00:00:00Z';
    dockerRun(root, { ExitCode: 127, Error: 'executable file not found', StartedAt: unset, FinishedAt: unset });
    const { supervisor } = await recordsOf(root);
    expect(supervisor?.advice.startProblem(undefined)?.text).toBe(
      'the kubelet cannot start etcd: executable file not found',
    );
  });

  it("with Docker's logging driver journald, doctor reads the pod's log from the journal", async () => {
    const root = await nodeOf('kubeadm');
    dockerRun(root, killed, 'journald');
    expect(
      withText(await recordsOf(root, { [`CONTAINER_ID_FULL=${CONTAINER}`]: journalOf(etcdLine('3.3.15').trim()) })),
    ).toMatchObject({
      versions: ['3.3.15'],
      logCommand: `docker logs --tail=200 ${CONTAINER.slice(0, 12)}`,
      supervisor: { restarts: { count: 3 }, runs: [{ end: { kind: 'out-of-memory' } }] },
    });
  });

  it.each([
    ['has a line', '2030-01-01 00:00:09.000000 I | embed: ready to serve client requests\n'],
    ['is empty', ''],
    ['has yet to be created', undefined],
  ])('after a rotation, doctor reads one run from the newest rotated log, if the new log %s', async (_, text) => {
    const root = await nodeOf('kubeadm');
    root.put(`${podLog(UID, 3)}.20300101-000001`, etcdLine('3.3.1'));
    root.put(`${podLog(UID, 3)}.20300101-000002`, etcdLine('3.3.2'));
    if (text !== undefined) root.put(podLog(UID, 3), text);
    expect(await recordsOf(root)).toMatchObject({ versions: ['3.3.2'], supervisor: { restarts: { count: 3 } } });
  });

  it("after Docker has rotated a pod's log, doctor reads the rotated log too", async () => {
    const root = await nodeOf('kubeadm');
    const log = dockerRun(root, killed);
    root.put(`${log}.1`, jsonLine);
    root.put(log);
    root.link(podLog(UID, 3), log);
    expect((await recordsOf(root)).versions).toEqual(['3.3.15']);
  });
});
