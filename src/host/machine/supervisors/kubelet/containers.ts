/** Reads how a container ended from containerd's own files. Their format is private, so they are optional. */
import { join } from 'node:path';
import type { JsonObject } from '../../../../base/text/parse-json.ts';
import { attempt } from '../../../../base/index.ts';
import { textAt } from '../../../../ecosystem/kubernetes/fields.ts';
import type { SupervisedRun } from '../../facts/index.ts';
import type { NamedFiles } from '../../files/named-files.ts';
import { below, linkTarget, namesIn } from '../../files/node-root.ts';
import { containerEnd } from '../../logs/container-end.ts';

const CONTAINERD_FOLDERS = ['/var/lib/containerd', '/var/lib/rancher/rke2/agent/containerd'];

/** @param log the path of a container's log on the node */
export function containerRun(root: string, files: NamedFiles, log: string): SupervisedRun | undefined {
  const id = attempt(() => containerIdOf(root, log));
  if (id === undefined) return undefined;
  const readJson = (path: string): JsonObject | undefined =>
    attempt(() => JSON.parse(files.readLines(below(root, path))));
  const paths = CONTAINERD_FOLDERS.map((folder) => `${folder}/io.containerd.grpc.v1.cri/containers/${id}/status`);
  return attempt(() => runOf(paths.map(readJson).find(Boolean)));
}

/** The kubelet links `POD_NAMESPACE_CONTAINER-ID.log` to each log. */
function containerIdOf(root: string, log: string): string | undefined {
  const folder = below(root, '/var/log/containers');
  const link = namesIn(folder).find((name) => linkTarget(join(folder, name)) === log);
  return /-([\da-f]{64})\.log$/.exec(link ?? '')?.[1];
}

function runOf(status: JsonObject | undefined): SupervisedRun | undefined {
  const [startMs = 0, endMs = 0] = ['CreatedAt', 'FinishedAt'].map((field) => Number(status?.[field]) / 1e6);
  if (!(startMs > 0)) return undefined;
  if (!(endMs > 0)) return { startMs };
  const end = containerEnd(Number(status?.['ExitCode']), textAt(status, 'Reason'), textAt(status, 'Message'));
  return { startMs, endMs, end };
}
