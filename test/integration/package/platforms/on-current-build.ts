/** Starts `npm run test:platform`. main-job.ts cannot check the build itself, because it also runs as a bundled file. */
import { join } from 'node:path';
import { buildForNode, currentProgram } from '../../../support/current-build.ts';

const [standalone] = process.argv.slice(2);
if (standalone === undefined) buildForNode();
else currentProgram(join(standalone, process.platform === 'win32' ? 'etcdctl.exe' : 'etcdctl'));
await import('./main-job.ts');
