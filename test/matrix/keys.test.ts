import { describeMatrix } from './cell.ts';
import { keyRows } from './rows/keys.ts';

describeMatrix(keyRows);
