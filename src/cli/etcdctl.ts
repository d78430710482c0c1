import { etcdctlTree } from './commands/tree.ts';
import { runProcess } from './run-process.ts';

void runProcess(etcdctlTree);
