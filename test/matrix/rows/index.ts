import type { Rows } from '../row.ts';
import { clusterRows } from './cluster.ts';
import { copyRows } from './copies.ts';
import { keyRows } from './keys.ts';

export { fileRows } from './files.ts';

export const onlineRows: Rows = { ...clusterRows, ...keyRows, ...copyRows };
