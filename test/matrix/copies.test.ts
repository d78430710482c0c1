import { describeMatrix } from './cell.ts';
import { copyRows } from './rows/copies.ts';

describeMatrix(copyRows);
