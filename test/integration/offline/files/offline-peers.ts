/** Runs the offline commands of both implementations: etcd's tools as child processes, and ours in this process. */
import type { EtcdRelease } from '../../../support/servers/binaries.ts';
import { runOffline } from '../../../support/cli.ts';
import { run } from '../../../support/processes/run.ts';

export interface Answer {
  readonly code: number;
  readonly out: string;
  /** The lines on stderr that are not log lines. */
  readonly errors: readonly string[];
}

/** Ignores zap's log lines, the deprecation notice of etcdctl 3.5, and blank lines. */
const errorsOf = (err: string): string[] =>
  err.split('\n').filter((line) => line !== '' && !/^(\d{4}-|Deprecated: |\s+hint: |\{"level")/.test(line));

/** Runs the release's own tool: etcdutl, or etcdctl for releases that have no etcdutl. */
export async function ask(release: EtcdRelease, words: readonly string[], cwd: string): Promise<Answer> {
  const argv = [release.etcdutl ?? release.etcdctl, ...words] as const;
  const { exitCode, stdout, stderr } = await run({ argv, cwd, env: { PATH: process.env.PATH } });
  return { code: exitCode, out: stdout.toString(), errors: errorsOf(stderr.toString()) };
}

export async function ours(release: EtcdRelease, words: readonly string[]): Promise<Answer> {
  const { code, out, err } = await runOffline(release.etcdutl ? 'etcdutl' : 'etcdctl', words);
  return { code, out, errors: errorsOf(err) };
}

/** The formats of `-w`, and one invalid format. */
export const FORMATS = ['simple', 'json', 'fields', 'table', 'protobuf', 'xml'] as const;
export type Format = (typeof FORMATS)[number];

/**
 * The facts that all releases report alike. Since 3.6, only existing keys are counted, and the storage version is
 * printed.
 */
export function commonFacts(format: Format, out: string): unknown {
  if (format === 'json') {
    const { hash, revision, totalSize }: { hash: number; revision: number; totalSize: number } = JSON.parse(out);
    return { hash, revision, totalSize };
  }
  if (format === 'fields') return out.split('\n').filter((line) => !/^"(Keys|Version)" : /.test(line));
  const row = format === 'table' ? (out.split('\n')[3] ?? '').split(/[│|]/).slice(1) : out.split(',');
  const [hash = '', revision = '', , size = ''] = row.map((cell) => cell.trim());
  return { hash, revision, size };
}
