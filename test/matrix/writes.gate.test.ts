import { testCells } from './cell.ts';
import { onlineRows } from './rows/index.ts';
import { embedded } from './servers.ts';

testCells(onlineRows, embedded, ({ changes }) => changes === 'keys' || changes === 'state');
