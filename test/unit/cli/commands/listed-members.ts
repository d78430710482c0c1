import { ClientError } from '../../../../src/client/index.ts';

/** A member list with names that look like IDs, a shared name, and members that have not started. */
export const members = [
  { ID: 0xa1n, name: 'm1', peerURLs: ['http://a:1'], clientURLs: ['http://a:2'] },
  { ID: 0xb2n, name: 'a1', peerURLs: ['http://b:1'], clientURLs: ['http://b:2'] },
  { ID: 0xc3n, name: 'cafe', peerURLs: ['http://c:1'], clientURLs: ['http://c:2'] },
  { ID: 0xd4n, peerURLs: ['http://d:1'] },
  { ID: 0xe5n, peerURLs: ['http://e:1'] },
  { ID: 0xf6n, name: 'twin', peerURLs: ['http://f:1'] },
  { ID: 0xf7n, name: 'twin', peerURLs: ['http://g:1'] },
];

/** The error of an endpoint that is down. */
export const noAnswer = new ClientError('rpc', 'context deadline exceeded');
