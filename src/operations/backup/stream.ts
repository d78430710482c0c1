/** The exemptions from download.ts. They have a file of their own, so that the client library need not contain the backups. */
import type { Client } from '../../client/index.ts';
import { receive, type ReceiveOptions } from './receive.ts';

/**
 * Yields a snapshot that is not saved as a backup, and checks only its digest.
 * @param _exemption `temporary-copy`: `TemporarySpace` keeps the reserve, and the reader compares the snapshot with the
 * cluster. `library-stream`: the program asks for etcd's own call, and decides where the bytes go.
 */
export const streamSnapshot = (
  client: Client,
  options: ReceiveOptions,
  _exemption: 'temporary-copy' | 'library-stream',
): AsyncGenerator<Uint8Array, unknown> => receive(client, options);
