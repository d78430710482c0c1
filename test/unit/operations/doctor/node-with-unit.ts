import { settingsOf } from '../../../../src/host/machine/examine/local-node.ts';
import { settingMistakes } from '../../../../src/host/machine/examine/setting-mistakes.ts';
import { adviceFor } from '../../../../src/host/machine/member/advice.ts';
import { definitionOf } from '../../../../src/host/machine/definition/definition.ts';
import { unitLaunch } from '../../../../src/host/machine/supervisors/systemd/unit.ts';
import type { LocalNode } from '../../../../src/host/machine/facts/index.ts';
import { NodeRoot } from '../../../support/host/node-root.ts';
import { nodeOf } from './node-facts.ts';

/** The parts of a node that come from a real systemd unit with these arguments and directives. */
export function nodeWithUnit(args: string, directives = '', files: Record<string, string> = {}): Partial<LocalNode> {
  const root = new NodeRoot({
    '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
    '/etcd.service': `[Service]\n${directives}\nExecStart=/usr/bin/etcd ${args}\n`,
    ...files,
  });
  const definition = definitionOf(unitLaunch(root.at('/etcd.service'), ['etcd.service'], [], root.path));
  const edits = (flags: object): string[] =>
    Object.entries(flags).map(([flag, value]) => adviceFor(undefined, definition).setFlag(flag, value));
  return {
    settings: settingsOf(definition, () => undefined),
    mistakes: () => settingMistakes(definition),
    advice: {
      ...nodeOf().advice,
      change: (flags) => ({ kind: 'edit', edits: flags, text: edits(flags).join(', and ') }),
    },
  };
}
