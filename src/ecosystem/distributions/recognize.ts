/** Recognizes a distribution by the signs in its record. */
import { resolve } from 'node:path';
import { attempt, type FileSystem } from '../../base/index.ts';
import { type Distribution, distributionsByPrecedence, recordOf } from './catalogue.ts';
import type { Signs } from './record.ts';
import { k3sOrRke2, RKE2_FILES } from './records/rancher.ts';

export interface MemberTraits {
  /** The value of `--data-dir`. */
  readonly dataDir: string | undefined;
  /** The value of `--cert-file`. */
  readonly certFile: string | undefined;
  readonly variables?: { has(name: string): boolean };
  /** Whether etcd has a process or pod of its own. Undefined if that is unknown. */
  readonly runsApart: boolean | undefined;
}

const firstWith = (matches: (signs: Signs) => boolean | undefined): Distribution | undefined =>
  distributionsByPrecedence.find((name) => matches(recordOf(name).signs));

/** Recognizes a distribution by the settings that it gives to etcd. */
export function distributionOfMember(member: MemberTraits): Distribution | undefined {
  const { dataDir = '', certFile = '', variables, runsApart } = member;
  const found = firstWith(
    (signs) =>
      (signs.variable !== undefined && variables?.has(signs.variable)) ||
      signs.dataDir?.test(dataDir) ||
      signs.certFile?.test(certFile),
  );
  return found === 'rke2' ? k3sOrRke2(dataDir, runsApart) : found;
}

/** Recognizes a distribution by the command line that a member publishes. */
export function distributionOfCommandLine(words: readonly string[]): Distribution | undefined {
  const valueOf = (flag: string) => words.findLast((word) => word.startsWith(`--${flag}=`))?.slice(flag.length + 3);
  return distributionOfMember({ dataDir: valueOf('data-dir'), certFile: valueOf('cert-file'), runsApart: true });
}

/** Recognizes a distribution by the file name of a static pod. Most static pods of etcd come from kubeadm. */
export const distributionOfManifest = (fileName: string): Distribution =>
  firstWith(({ manifestName }) => manifestName === fileName) ?? 'kubeadm';

/**
 * Recognizes a distribution by a line of a log.
 * @param known the result for the earlier lines. Only a more specific distribution replaces it.
 */
export const distributionOfLog = (line: string, known: Distribution | undefined): Distribution | undefined =>
  distributionsByPrecedence.find((name) => name === known || recordOf(name).signs.logLine?.test(line));

/** Recognizes the distribution that keeps etcd's data in a directory of this machine. */
export function distributionOfData(files: FileSystem, dataDir: string): Distribution | undefined {
  const path = resolve(dataDir);
  const found = firstWith(({ dataOnNode }) => {
    const folder = dataOnNode?.path.exec(path)?.[1];
    const marker = dataOnNode?.marker;
    return folder !== undefined && (marker === undefined || exists(files, `${folder}/${marker}`));
  });
  if (found !== 'rke2') return found;
  const runsApart = RKE2_FILES.some((file) => exists(files, resolve(path, file)));
  return k3sOrRke2(path, runsApart);
}

function exists(files: FileSystem, path: string): boolean {
  return attempt(() => files.stat(path)) !== undefined;
}
