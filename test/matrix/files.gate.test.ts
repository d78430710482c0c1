import { testCells } from './cell.ts';
import { fileRows } from './rows/index.ts';

testCells(fileRows);
