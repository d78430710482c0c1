/** The jobs that run for long, each with the outcomes that its user cares about. */
import { createHash } from 'node:crypto';
import type { Background } from '../../../../support/processes/background.ts';
import type { Scene } from '../scene.ts';

/** One job of one tool. */
export interface Cell {
  readonly scene: Scene;
  /** The mirror's own cluster. An election during a write ends the mirror of both tools, by chance. */
  readonly destination: Scene;
  /** Unique within the cluster. It serves as the name of the keys, and in hexadecimal as the ID of the lease. */
  readonly id: number;
  readonly ttlSeconds: number;
  readonly snapshot: string;
}

type Check = (cell: Cell, command: Background) => boolean | Promise<boolean>;

export interface Job {
  readonly name: string;
  prepare?(cell: Cell): Promise<unknown>;
  words(cell: Cell): readonly string[];
  /** Missing for a job that ends by itself. */
  readonly isReady?: Check;
  /** Checked once, while the condition lasts. */
  readonly during?: Readonly<Record<string, Check>>;
  /** Asks the job to end, while its output is still broken. */
  end?(command: Background): void;
  /** Have to become true once a blocked stream flows again. */
  readonly after?: Readonly<Record<string, Check>>;
}

/** For this long after a condition has begun, the jobs are left alone. `elect` renews its lease every 20 seconds. */
export const OBSERVED_SECONDS = 26;
/** The watched keys get this many events, and more with a compaction. */
export const EVENTS = 20;
export const WATCHED = 'events/';
export const LAST_KEY = `${WATCHED}last`;

const hasKey = async ({ scene, id }: Cell) => (await scene.oldest(`${id}/`)) !== undefined;

const isRenewed: Check = async ({ scene, id }, command) => {
  const lease = (await scene.oldest(`${id}/`))?.lease;
  if (lease === undefined || command.ending !== null) return false;
  const { TTL, grantedTTL } = await scene.call<Record<string, string>>('lease/timetolive', { ID: lease });
  return Number(grantedTTL) - Number(TTL ?? 0) < OBSERVED_SECONDS - 2;
};

const succeeds: Check = (_, command) => command.ending === 0;
const released = { 'releases its key': async (cell: Cell) => !(await hasKey(cell)), 'exits with 0': succeeds };
const terminate = (command: Background) => void command.child.kill('SIGTERM');

/** The keys are numbered from 0, and the last key follows them. */
const hasAllEvents =
  (file: string): Check =>
  (_, command) => {
    const keys = command.read(file).match(/events\/\w+/g) ?? [];
    return keys.pop() === LAST_KEY && keys.length >= EVENTS && keys.every((key, at) => key === WATCHED + at);
  };

const hasWholeLines: Check = (cell, command) =>
  hasAllEvents('stdout')(cell, command) && !/^(?!(PUT|events\/\w+|v+|second writer|)$)/m.test(command.read('stdout'));

/** With a start revision, a watch that begins late misses nothing. The judge waits for the number of watches. */
const WATCH = ['watch', WATCHED, '--prefix', '--rev=2'];
const PATIENT = ['--dial-timeout=90s', '--command-timeout=90s'];

export const JOBS: readonly Job[] = [
  {
    name: 'lock',
    words: ({ id, ttlSeconds }) => ['lock', `${id}`, `--ttl=${ttlSeconds}`],
    isReady: hasKey,
    during: { 'holds the lock': isRenewed },
    end: terminate,
    after: { 'releases its key': released['releases its key'], ends: (_, command) => command.ending !== null },
  },
  {
    name: 'lock with a command',
    words: ({ id, ttlSeconds }) => {
      const script = 'echo >began; until [ -e end ]; do sleep 1; done';
      return ['lock', `${id}`, `--ttl=${ttlSeconds}`, '--', 'sh', '-c', script];
    },
    isReady: (_, command) => command.read('began') !== '',
    during: { 'holds the lock': isRenewed },
    end: (command) => command.touch('end'),
    after: released,
  },
  {
    name: 'elect',
    words: ({ id }) => ['elect', `${id}`, 'me'],
    isReady: hasKey,
    during: { leads: isRenewed },
    end: terminate,
    after: released,
  },
  {
    name: 'lease keep-alive',
    async prepare({ scene, id, ttlSeconds }) {
      await scene.call('lease/grant', { ID: id, TTL: ttlSeconds });
      await scene.call('kv/put', { key: btoa(`${id}/a`), lease: id });
    },
    words: ({ id }) => ['lease', 'keep-alive', id.toString(16)],
    isReady: hasKey,
    during: { 'keeps its key': isRenewed },
  },
  {
    name: 'watch',
    words: () => WATCH,
    isReady: () => true,
    after: { 'prints all events': hasAllEvents('stdout'), 'keeps its lines whole': hasWholeLines },
  },
  {
    name: 'watch with a command',
    // The command for the first event is slow.
    words: () => [...WATCH, '--', 'sh', '-c', 'until [ -e end ]; do sleep 1; done; echo $ETCD_WATCH_KEY >>handled'],
    isReady: () => true,
    end: (command) => command.touch('end'),
    after: { 'handles all events': hasAllEvents('handled'), 'prints all events': hasAllEvents('stdout') },
  },
  {
    name: 'make-mirror',
    words: ({ destination, id }) => [
      'make-mirror',
      `--prefix=${WATCHED}`,
      `--dest-prefix=${id}/`,
      destination.endpoints[0]!,
    ],
    isReady: () => true,
    during: {
      'copies the last key': async ({ destination, id }) => (await destination.oldest(`${id}/last`)) !== undefined,
    },
    after: { 'goes on': (_, command) => command.ending === null },
  },
  {
    name: 'defrag --cluster',
    words({ scene }) {
      // etcdctl 3.3 lacks --cluster. A repeated --endpoints adds the other members.
      const isOld = scene.cluster.options.release.series === '3.3';
      return ['defrag', isOld ? `--endpoints=${scene.endpoints.slice(1).join()}` : '--cluster', ...PATIENT];
    },
    after: { 'exits with 0': succeeds },
  },
  {
    name: 'snapshot save',
    words: () => ['snapshot', 'save', 'saved.db', ...PATIENT],
    during: {
      'saves a whole snapshot'(_, command) {
        const bytes = Buffer.from(command.read('saved.db'), 'latin1');
        return createHash('sha256').update(bytes.subarray(0, -32)).digest().equals(bytes.subarray(-32));
      },
    },
    after: { 'exits with 0': succeeds },
  },
  {
    name: 'snapshot restore',
    words: ({ snapshot }) => ['snapshot', 'restore', snapshot, '--data-dir=restored'],
    during: { 'writes the database': (_, command) => command.read('restored/member/snap/db') !== '' },
    after: { 'exits with 0': succeeds },
  },
];
