import type { Rows } from '../row.ts';
import { clusterRows } from './cluster.ts';
import { copyRows } from './copies.ts';
import { defaultRows } from './defaults.ts';
import { editRows } from './edits.ts';
import { keyRows } from './keys.ts';

export { fileRows } from './files.ts';

const written: Rows = { ...clusterRows, ...keyRows, ...editRows, ...copyRows };

/** Default rows come first: they may write a key, and other rows copy the keys when they are prepared. */
export const onlineRows: Rows = { ...(await defaultRows(written)), ...written };
