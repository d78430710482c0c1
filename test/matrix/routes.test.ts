import { describe } from 'vitest';
import { testCells } from './cell.ts';
import { routes } from './routes.ts';
import { onlineRows } from './rows/index.ts';
import { embedded } from './servers.ts';
import { share } from './share.ts';

const READS = ['healthy', 'member down', 'member cut off'] as const;

const some = share(READS, { defrag: ['member down'] }, ['member diverged']);
const more = share(
  [...READS, 'no quorum', 'NOSPACE', 'password'],
  { alarm: ['NOSPACE'], defrag: ['healthy', 'member down'], lock: ['healthy'], rollback: ['member cut off'] },
  ['member diverged'],
);

describe.concurrent.each(Object.entries(routes))('%s', (name, route) => {
  testCells(onlineRows, embedded, name === 'balanced by request' || name === 'one tunnel' ? more : some, route);
});
