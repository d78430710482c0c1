import { etcdutlTree } from './commands/etcdutl-tree.ts';
import { runProcess } from './run-process.ts';

void runProcess(etcdutlTree);
