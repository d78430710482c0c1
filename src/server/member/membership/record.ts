import type { MemberRecord } from '../../../storage/schema/index.ts';
import type { Member as MemberInfo } from '../../../protocol/wire/index.ts';

export const isStarted = ({ name }: MemberRecord): boolean => name !== '';

/** Converts a record to the form that clients and other members receive. */
export const toInfo = ({ id, name, peerUrls, clientUrls, isLearner }: MemberRecord): MemberInfo => ({
  ID: id,
  name,
  peerURLs: [...peerUrls],
  clientURLs: [...clientUrls],
  isLearner,
});

export const fromInfo = ({ ID, name, peerURLs, clientURLs, isLearner }: MemberInfo): MemberRecord => ({
  id: ID,
  name,
  peerUrls: peerURLs,
  clientUrls: clientURLs,
  isLearner,
});
