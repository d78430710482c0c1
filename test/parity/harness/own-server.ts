/**
 * With ETCD_PARITY_SERVER, the etcdctl under test talks to a different server: `own` is this project's server, and any
 * other value is the path of an executable that takes etcd's flags. Go's etcdctl still talks to real etcd, so client
 * and server are compared together.
 */
import { SERVER_VERSION } from '../../../src/server/member/versions.ts';
import { currentProgram } from '../../support/current-build.ts';
import type { EtcdRelease } from '../../support/servers/binaries.ts';
import { serverSubject } from '../../support/processes/subject.ts';
import { mapTexts, type View } from './view.ts';

const OTHER_SERVER = process.env.ETCD_PARITY_SERVER;

export const hasOtherServer = OTHER_SERVER !== undefined;

/** Returns the release with its server replaced, if ETCD_PARITY_SERVER is set. */
export function withOtherServer(release: EtcdRelease): EtcdRelease {
  if (OTHER_SERVER === undefined) return release;
  return { ...release, etcd: OTHER_SERVER === 'own' ? serverSubject() : currentProgram(OTHER_SERVER) };
}

/** Whether our server must report the version of the release that it is compared with. */
const isEmulated = ({ series }: EtcdRelease): boolean =>
  OTHER_SERVER === 'own' && !SERVER_VERSION.startsWith(`${series}.`);

export const otherServerFlags = (release: EtcdRelease): readonly string[] =>
  isEmulated(release) ? [`--emulated-version=${release.series}`] : [];

/** If our side uses a different server, removes the output that may differ between two correct servers. */
export function asAnyServer(view: View, release: EtcdRelease): View {
  if (OTHER_SERVER === undefined) return view;
  return withServerVersion(view, release.version, isEmulated(release) ? `${release.series}.0` : SERVER_VERSION);
}

/** Replaces the patch version, and the extra spaces that Go's protobuf library randomly adds to printed messages. */
export function withServerVersion(view: View, version: string, replacement: string): View {
  return mapTexts(view, (text) =>
    text.replaceAll(version, replacement).replaceAll(/(memberID:\d+) +(?=alarm:)/g, '$1 '),
  );
}
