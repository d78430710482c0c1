import { etcdctlTree } from './etcdctl-tree.ts';
import { runProcess } from './process/run-process.ts';

void runProcess(etcdctlTree);
