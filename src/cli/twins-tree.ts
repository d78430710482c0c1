/** The commands that exist twice, such as `du` and `snapshot du`: see `command-parts/twins.ts`. */
import { twins } from './program/nodes.ts';

const all = [
  twins('du', () => import('./commands/du/du.ts'), {
    cluster: 'Show the number and size of keys by prefix, namespace or kind',
    snapshot: 'Show the number and size of keys by prefix',
  }),
  twins('grep', () => import('./commands/grep/grep.ts'), {
    cluster: 'Search the values of keys',
    snapshot: 'Search the values in a snapshot',
  }),
  twins('history', () => import('./commands/history/history.ts'), {
    cluster: 'Show the versions and deletions of keys',
    snapshot: 'Show the versions and deletions of keys in a snapshot',
  }),
  twins('ls', () => import('./commands/ls/ls.ts'), {
    cluster: 'List one level of keys, or a tree',
    snapshot: 'List the keys in a snapshot by prefix',
  }),
];

export const clusterTwins = all.map(({ cluster }) => cluster);
export const snapshotTwins = all.map(({ snapshot }) => snapshot);
