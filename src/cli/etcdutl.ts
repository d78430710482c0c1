import { etcdutlTree } from './etcdutl-tree.ts';
import { runProcess } from './process/run-process.ts';

void runProcess(etcdutlTree);
