/**
 * nanny is a supervisor that does not exist. /etc/nanny/etcd.json has etcd's arguments, and /var/lib/nanny/etcd.json has
 * its runs. A test copies this folder into src/host/machine/supervisors.
 */
import { bare } from '../../../src/base/index.ts';
import { definitionOf } from '../../../src/host/machine/definition/definition.ts';
import { filesNamedIn } from '../../../src/host/machine/definition/read-definition.ts';
import type { SupervisorAdvice } from '../../../src/host/machine/facts/index.ts';
import { below, exists, readLines } from '../../../src/host/machine/files/node-root.ts';
import { readEnd } from '../../../src/host/machine/logs/found-logs.ts';
import { NamedFiles } from '../../../src/host/machine/files/named-files.ts';
import type { MemberFinder, Supervisor } from '../../../src/host/machine/supervisors/supervisor.ts';

const command = (verb: string) => ['nannyctl', verb, 'etcd'] as const;

const advice: SupervisorAdvice = {
  raiseLimit: (_, gib) => [`run \`nannyctl feed etcd ${gib}G\``],
  startProblem: () => undefined,
  findSender: 'ask nanny who sends the signal',
};

const supervisor: Supervisor = {
  control: () => ({
    kind: 'commands',
    stop: command('stop'),
    start: command('start'),
    startWithoutWaiting: command('start'),
    restart: command('restart'),
  }),
  async read({ root }, { logs }) {
    const log = below(root, '/var/log/nanny/etcd');
    await logs.add(log, () => readEnd(new NamedFiles(root), log));
    const { runs, count, bytes, sinceMs } = JSON.parse(readLines(below(root, '/var/lib/nanny/etcd.json')));
    return {
      logCommand: bare('nannyctl logs etcd'),
      ownsCgroup: () => false,
      supervisor: {
        title: 'nanny',
        runs,
        sinceMs,
        changedMs: undefined,
        showsEdits: false,
        removesRuns: false,
        restarts: { count, sinceMs, isBackingOff: false },
        willStart: false,
        memoryLimit: { bytes, setting: 'ration', place: '/etc/nanny/etcd.json', changedMs: undefined },
        advice,
      },
    };
  },
};

export const nanny: MemberFinder = {
  find(root) {
    const source = below(root, '/etc/nanny/etcd.json');
    if (!exists(source)) return [];
    const args: string[] = JSON.parse(readLines(source));
    const nextStart = definitionOf({ ...filesNamedIn(source, root), kind: 'unit', args, env: new Map() });
    return [{ distribution: 'process', source, nextStart, supervisor }];
  },
};
