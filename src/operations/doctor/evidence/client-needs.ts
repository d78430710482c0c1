/**
 * Finds out what a client needs to connect. It tries no connection and no login that must fail, because etcd would log
 * the attempt, and a later run of doctor would report it.
 */
import { isLoopback, hostOf } from '../../../base/etcd/member-urls.ts';
import { ClientError, failedWith } from '../../../client/index.ts';
import { isOn, isSet } from '../../../host/machine/facts/index.ts';
import { supports } from '../../../protocol/wire/releases.ts';
import { auth } from '../../../protocol/wire/services/auth.ts';
import { type AnsweringMember, isDenied, requestFailure } from '../../cluster/index.ts';
import type { ClientNeeds } from '../report.ts';
import { answeringVoters, type DoctorDependencies, type Facts } from './facts.ts';
import { situations } from './node/situation.ts';
import { readPage } from './pages.ts';

/**
 * Returns undefined if no member answers, or if a proxy hides the members.
 * @param hasLoggedIn whether doctor itself was given a user or a token
 */
export async function readClientNeeds(
  deps: DoctorDependencies,
  facts: Facts,
  hasLoggedIn: boolean,
): Promise<ClientNeeds | undefined> {
  const [member] = await facts.metrics();
  const urls = [...new Set(facts.members.flatMap(({ isLearner, clientURLs }) => (isLearner ? [] : clientURLs)))];
  if (member === undefined || urls.length === 0 || facts.isBehindProxy) return undefined;
  const serves = async (path: string): Promise<boolean | undefined> => {
    const page = await readPage(deps, member, path);
    return page && page.status !== 404;
  };
  const gatewayPath = member.state.status.version.startsWith('3.3.') ? '/v3beta' : '/v3';
  const hasTls = urls.some((url) => /^(https|unixs):/.test(url));
  const [hasGateway, hasV2, hasAuth, certificate] = await Promise.all([
    serves(`${gatewayPath}/maintenance/status`),
    serves('/v2/machines'),
    isAuthEnabled(deps, facts, member.state),
    hasTls ? certificateNeed(facts) : ('none' as const),
  ]);
  const isRefused = (await facts.reads()).some(({ value, error }) => value === undefined && error === undefined);
  const hasLogin = hasAuth ?? (hasLoggedIn || isRefused);
  const isLoopbackOnly = urls.every((url) => isLoopback(hostOf(url)));
  return { urls, isLoopbackOnly, hasTls, certificate, hasLogin, gatewayPath, hasGateway, hasV2 };
}

/** A refused read proves the quorum, so it fails no check. But every other request of the caller may be refused too. */
export async function readRefusal({ access }: DoctorDependencies, facts: Facts) {
  const denied = (await facts.reads()).find(({ value, error }) => value === undefined && error === undefined);
  const state = answeringVoters(await facts.states()).find(({ member }) => member.ID === denied?.member.ID);
  const answer = await state?.client.kv
    .range({ key: Buffer.from('health'), count_only: true }, access.freshBounds())
    .catch(requestFailure);
  return (['no-user', 'permission-denied'] as const).find((reason) => failedWith(answer, reason));
}

/** Returns undefined unless every member is known to have the request. It enters the log, and crashes etcd 3.4. */
async function isAuthEnabled({ access }: DoctorDependencies, facts: Facts, { client }: AnsweringMember) {
  if (!(await facts.states()).every(({ status }) => status && supports(status.version, 'authStatus'))) return undefined;
  const answer = await client.unary(auth.authStatus, {}, access.freshBounds()).catch(requestFailure);
  return answer instanceof ClientError ? isDenied(answer) || undefined : answer.enabled;
}

async function certificateNeed(facts: Facts): Promise<ClientNeeds['certificate']> {
  const [situation] = await situations(facts);
  // With a trusted authority, etcd demands a certificate even without --client-cert-auth.
  if (situation && (isOn(situation.settings, 'client-cert-auth') || isSet(situation.settings, 'trusted-ca-file')))
    return 'required';
  return (await facts.files()).some(({ flag }) => flag === '--cert') ? 'shown' : 'none';
}
