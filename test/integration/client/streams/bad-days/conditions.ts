import { setTimeout as sleep } from 'node:timers/promises';
import type { Background, Breakage } from '../../../../support/processes/background.ts';
import type { Link } from '../../../../support/servers/link.ts';
import type { Scene } from '../scene.ts';

export interface Day {
  readonly scene: Scene;
  readonly destination: Scene;
  /** The jobs reach the first member through this link. */
  readonly link: Link;
  readonly commands: readonly Background[];
}

export interface Condition {
  readonly name: string;
  readonly breakage?: Breakage;
  readonly ttlSeconds?: number;
  /** More events are written than all buffers hold, and then the history is compacted. */
  readonly compacts?: boolean;
  /** The events are larger together than the pipe, so that most of them have to wait. */
  readonly fillsPipe?: boolean;
  /** The jobs that end by themselves are under way at `begin`. Otherwise they start just after it. */
  readonly strikesMidway?: boolean;
  begin?(day: Day): unknown;
  /** Ends a condition that no job can work under. */
  recover?(day: Day): Promise<void>;
}

/** It lasts long enough for our warning that no endpoint can be reached. */
const restart = {
  ttlSeconds: 24,
  begin: ({ scene }: Day) => scene.cluster.members[0]!.kill(),
  async recover({ scene: { cluster } }: Day) {
    await sleep(7000);
    cluster.members[0]!.start();
    await cluster.waitHealthy(0);
  },
};

const hangUp = ({ commands }: Day) => commands.forEach((command) => command.touch('trigger'));

const IGNORED_BY_GO = ['SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGVTALRM', 'SIGXCPU', 'SIGXFSZ', 'SIGIO', 'SIGPIPE'] as const;

export const GOOD_DAY: Condition = { name: 'no fault' };

export const CONDITIONS: readonly Condition[] = [
  GOOD_DAY,
  ...[[1, 'stdout'] as const, [2, 'stderr'] as const].flatMap(([descriptor, stream]): Condition[] => [
    { name: `a blocked ${stream}`, breakage: [descriptor, 'pipe'] },
    { name: `a full disk at ${stream}`, breakage: [descriptor, 'full'] },
    {
      name: `a terminal at ${stream} that hangs up`,
      breakage: [descriptor, 'hangup'],
      strikesMidway: true,
      begin: hangUp,
    },
  ]),
  { name: 'a second writer on a blocked pipe at stdout', breakage: [1, 'shared'], fillsPipe: true },
  { name: 'answers that take 45% of the TTL', begin: ({ link }) => (link.answerDelayMs = 4500) },
  { name: 'a restart', ...restart },
  { name: 'a compaction, and a blocked socket at stdout', breakage: [1, 'socket'], compacts: true, ttlSeconds: 20 },
  {
    name: 'the signals that Go ignores',
    strikesMidway: true,
    begin: ({ commands }) => commands.forEach(({ child }) => IGNORED_BY_GO.forEach((signal) => child.kill(signal))),
  },
  { name: 'a restart, and a stopped terminal at stderr', ...restart, breakage: [2, 'terminal'] },
  { name: 'a restart, and a full disk at stderr', ...restart, breakage: [2, 'full'] },
  { name: 'a restart, and a closed pipe at stderr', ...restart, breakage: [2, 'closed'] },
];
