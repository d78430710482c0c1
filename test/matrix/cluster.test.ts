import { describeMatrix } from './cell.ts';
import { clusterRows } from './rows/cluster.ts';

describeMatrix(clusterRows);
