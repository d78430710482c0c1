import { describe } from 'vitest';
import { testCells } from './cell.ts';
import { routes } from './routes.ts';
import { onlineRows } from './rows/index.ts';
import { embedded } from './servers.ts';
import { share } from './share.ts';

const isSelected = share(
  ['healthy', 'member down', 'member cut off', 'no quorum', 'NOSPACE', 'password'],
  {
    alarm: ['NOSPACE'],
    defrag: ['healthy', 'member down'],
    import: ['healthy'],
    lock: ['healthy'],
    rollback: ['healthy', 'member cut off'],
  },
  ['member diverged'],
);

describe.concurrent.each(Object.entries(routes))('%s', (_, route) => {
  testCells(onlineRows, embedded, isSelected, route);
});
