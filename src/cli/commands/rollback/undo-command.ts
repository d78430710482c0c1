import { rawText } from '../../../base/index.ts';
import type { RollbackPlan, RollbackResult } from '../../../operations/rollback/index.ts';
import { flagName } from '../../flags/index.ts';
import { shellWord } from '../../shell-word.ts';
import type { Options } from './options.ts';

/** The connection flags without secrets. */
const REPEATED = [
  'context',
  'endpoints',
  'discoverySrv',
  'discoverySrvName',
  'insecureDiscovery',
  'insecureTransport',
  'insecureSkipTlsVerify',
  'cacert',
  'cert',
  'key',
  'user',
];

/** Returns the command line that reverts a rollback on the same cluster. Without `result`, it reverts any part of it. */
export function undoCommand(options: Options, plan: RollbackPlan, result?: RollbackResult): string {
  const connection = REPEATED.filter((name) => options.given.has(name)).map((name) => {
    const value = String(Reflect.get(options, name));
    return `--${flagName(name)}=${name === 'user' ? value.split(':')[0] : value}`;
  });
  const target = result?.transactions === 1 ? ['--undo-rev', result.revision] : ['--to-rev', plan.store.revision];
  // --to-rev on all keys would also revert the unrelated writes of other clients.
  const args = options.args.length > 0 ? options.args : [commonPrefix(plan)];
  const scope = options.args.length === 0 || options.prefix ? ['--prefix'] : options.fromKey ? ['--from-key'] : [];
  const dash = args.some((arg) => arg.startsWith('-')) ? ['--'] : [];
  return ['etcdctl', 'rollback', ...connection, ...target.map(String), ...scope, ...dash, ...args]
    .map(shellWord)
    .join(' ');
}

function commonPrefix({ changes }: RollbackPlan): string {
  let prefix = changes[0]?.key ?? new Uint8Array(0);
  for (const { key } of changes) {
    // An argument cannot contain a zero byte.
    const end = prefix.findIndex((byte, at) => byte === 0 || byte !== key[at]);
    if (end >= 0) prefix = prefix.subarray(0, end);
  }
  return rawText(prefix);
}
