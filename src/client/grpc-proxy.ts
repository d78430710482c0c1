import type { Member } from '../protocol/wire/index.ts';

/** Whether a member list comes from `etcd grpc-proxy`. The proxy answers that request itself, with entries that have no ID. */
export const isListOfProxy = (members: readonly Pick<Member, 'ID'>[]): boolean => members.every(({ ID }) => ID === 0n);
