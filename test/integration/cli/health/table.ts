/** The states of three hosts, and the exit code that each health check owes them. This file must not import the product. */

/**
 * The first four states belong to a member of the original cluster. An `empty` host serves a new cluster of its own. A
 * `waiting` host has started in another cluster, whose quorum never comes.
 */
const STATES = ['sound', 'down', 'frozen', 'cut off', 'empty', 'waiting'] as const;
export type State = (typeof STATES)[number];

/** Every combination, up to the order of the hosts. */
export const COMBINATIONS: readonly (readonly State[])[] = STATES.flatMap((first, i) =>
  STATES.slice(i).flatMap((second, j) => STATES.slice(i + j).map((third) => [first, second, third])),
);

export const HOSTS = [0, 1, 2];
const ORDERS = HOSTS.flatMap((a) => HOSTS.flatMap((b) => (a === b ? [] : [[a, b, 3 - a - b]])));

export interface Cell {
  /** The flags of the check. Without flags, it is Go's own check of each endpoint. */
  readonly form: '--quorum --exit-codes' | '--cluster --wait' | `--quorum --without=m${number}` | '';
  /** The value of ETCDCTL_REPLACES. */
  readonly replaces?: '3.3';
  /** The hosts whose endpoints the check gets. */
  readonly given: readonly number[];
  readonly names: 'advertised' | 'other';
}

export const count = (states: readonly State[], ...wanted: State[]): number =>
  states.filter((state) => wanted.includes(state)).length;

const answeringClusters = (states: readonly State[]): number =>
  count(states, 'empty') + Math.min(1, count(states, 'sound', 'cut off'));

export const withoutCell = (host: number): Cell => ({
  form: `--quorum --without=m${host}`,
  given: HOSTS,
  names: 'advertised',
});

export function cellsOf(states: readonly State[]): Cell[] {
  // With several clusters, the member list depends on the endpoint that answers first.
  const orders = answeringClusters(states) > 1 ? ORDERS : [HOSTS];
  const own = (['--quorum --exit-codes', '--cluster --wait'] as const).flatMap((form): Cell[] => [
    ...orders.flatMap((given) => (['advertised', 'other'] as const).map((names) => ({ form, given, names }))),
    ...HOSTS.map((host): Cell => ({ form, given: [host], names: 'advertised' })),
  ]);
  const replacing = { names: 'advertised', replaces: '3.3' } as const;
  return [
    ...own,
    ...HOSTS.map(withoutCell),
    ...(['--quorum --exit-codes', '--cluster --wait'] as const).map((form) => ({ form, given: HOSTS, ...replacing })),
    ...HOSTS.map((host): Cell => ({ form: '', given: [host], ...replacing })),
  ];
}

export function expectedCode(states: readonly State[], { form, given }: Cell): number {
  const asked = given.map((host) => states[host]!);
  const isServing = (state: State): boolean => state === 'empty' || (state === 'sound' && count(states, 'sound') >= 2);
  if (form === '') return asked.every(isServing) ? 0 : 1;
  const leaving = /--without=m(\d)/.exec(form)?.[1];
  // Both other members have to be sound. A third host that serves another cluster fails every check.
  if (leaving !== undefined)
    return count(states.toSpliced(Number(leaving), 1), 'sound') === 2 && !states.includes('empty') ? 0 : 1;
  const failure = (code: number): number => (form === '--quorum --exit-codes' ? code : 1);
  if (answeringClusters(asked) === 0) return failure(10);
  if (answeringClusters(asked) > 1) return 1;
  // A cluster of one looks like the way back from one survivor, unless both other hosts accept connections.
  if (asked.includes('empty')) return count(asked, 'frozen', 'waiting') === 2 ? 1 : 0;
  // The original member list leads to all hosts.
  if (states.includes('empty')) return 1;
  return count(states, 'sound') >= (form === '--cluster --wait' ? 3 : 2) ? 0 : failure(13);
}
