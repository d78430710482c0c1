import { type Case, nameOf } from '../harness/case.ts';

const WRITES =
  /etcdctl (?:-w simple |--user \S+ |--\S+ )*(put|del|compaction|defrag|move-leader|alarm disarm|lease (?:grant|revoke)|lock n true|member (?!list)\w+|(?:user|role) (?!get|list)[\w-]+|auth \w+able|downgrade enable|snapshot save)\b/;

/**
 * Repeats cases that change something on a terminal where nobody types, as under `ssh -t`, so that a question fails
 * them. Of each command and kind of range it takes the first case, which is the one that succeeds.
 */
export function unattended(cases: readonly Case[]): Case[] {
  const chosen = new Map<string, Case>();
  for (const one of cases) {
    const command = WRITES.exec(one.line)?.[1];
    if (command === undefined || one.steps || one.stdin !== undefined) continue;
    const kind = `${command} ${/--(prefix|from-key|cluster)|(?<=del )a c$/.exec(one.line)?.[0]}`;
    if (!chosen.has(kind)) chosen.set(kind, one);
  }
  return [...chosen.values()].map(({ expected: _expected, ...one }) => ({
    ...one,
    name: `unattended (${nameOf(one)})`,
    terminal: true,
    effectOnly: true,
  }));
}
