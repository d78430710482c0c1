import { Entry as EntryCodec } from '../../../src/protocol/wire/disk.ts';
import type { Entry } from '../../../src/storage/wal/messages.ts';

/** Encodes an entry with the generated codec. The log's writer has its own encoder. */
export const encodeEntry = ({ type, term, index, data }: Entry): Uint8Array =>
  EntryCodec.encode({ type, term, index, data: data.length > 0 ? data : undefined }).finish();
