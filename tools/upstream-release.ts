/** `node tools/upstream-release.ts VERSION` fails if that release of etcd has not been reviewed. `.ci/upstream` calls it. */
import process from 'node:process';
import { compareReleases, RELEASES, seriesOf } from '../src/base/etcd/releases.ts';

const [version = ''] = process.argv.slice(2);
const { newest } = RELEASES.find(({ series }) => series === seriesOf(version)) ?? RELEASES.at(-1) ?? RELEASES[0];

// A build of etcd's main branch has a version such as 3.8.0-alpha.0. It is no release, and has no changelog to review.
if (!version.includes('-') && compareReleases(version, newest) > 0) {
  process.stderr.write(
    `etcd ${version} is newer than ${newest}, which is the newest reviewed release in src/base/etcd/releases.ts.\n` +
      'Review it, and change that table: see docs/internals/releasing.md#a-new-release-of-etcd\n',
  );
  process.exitCode = 1;
}
