import { forEach, warning } from '../cause.ts';
import { situations } from '../evidence/node/situation.ts';
import { phrase } from '../fix.ts';

export const programReplaced = warning('program-replaced', {
  summary: "etcd's program was replaced on disk, as by a package upgrade, and the old program still runs.",
  explains: ['versions-differ', 'release-data-fault'],
  node: forEach(situations, ({ node: { replacedProgram: path, advice }, own }) => {
    if (path === undefined) return false;
    const version = own === undefined ? '' : ` (${own.status.version})`;
    return {
      text: `${path} has been replaced since etcd started, so the old program${version} still runs`,
      fix: phrase`no further installation is needed. While the other members are healthy, ${advice.restart}`,
      values: { path },
    };
  }),
});
