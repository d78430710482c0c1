import { quote } from '../../../base/index.ts';
import type { ResponseHeader } from '../../../protocol/wire/index.ts';
import type { PrinterOptions } from '../options.ts';
import { Sink } from '../sink.ts';
import { hex, hex16 } from '../text.ts';

type PageOptions = Pick<PrinterOptions, 'out' | 'hex' | 'isOldLayout' | 'isLayout33' | 'repeatsRaftTerm'>;

/** Writes the `"Name" : value` lines of a response. */
export class Page {
  readonly isOldLayout: boolean;
  readonly isLayout33: boolean;
  readonly repeatsRaftTerm: boolean;
  readonly #sink: Sink;
  readonly #isHex: boolean;

  constructor(options: PageOptions) {
    this.#sink = new Sink(options.out);
    this.isOldLayout = options.isOldLayout === true;
    this.isLayout33 = options.isLayout33 === true;
    this.repeatsRaftTerm = options.repeatsRaftTerm === true;
    this.#isHex = options.hex;
  }

  field(name: string, value: string | bigint | number | boolean): void {
    this.#sink.text(`"${name}" : ${value}\n`);
  }

  /** Writes a string or bytes as a Go string literal. */
  quoted(name: string, value: string | Uint8Array): void {
    this.field(name, typeof value === 'string' ? quote(value) : quoteBytes(value));
  }

  /** Writes all values on one line. */
  list(name: string, values: readonly string[]): void {
    this.#sink.text(`${[`"${name}" :`, ...values].join(' ')}\n`);
  }

  /** Writes the ID of a cluster or member: decimal, or hexadecimal with `--hex`. */
  id(name: string, value: bigint): void {
    this.field(name, this.#isHex ? hex(value) : value);
  }

  /** Writes a lease ID: decimal, or 16 hexadecimal digits with `--hex`. */
  leaseId(name: string, value: bigint): void {
    this.field(name, this.#isHex ? hex16(value) : value);
  }

  header(header: ResponseHeader | undefined): void {
    this.id('ClusterID', header?.cluster_id ?? 0n);
    this.id('MemberID', header?.member_id ?? 0n);
    // Only responses of the key-value API have a revision.
    if (header !== undefined && (header.revision > 0n || this.isOldLayout)) this.field('Revision', header.revision);
    this.field('RaftTerm', header?.raft_term ?? 0n);
  }

  /** Writes an empty line after an entry of a list. */
  end(): void {
    this.#sink.text('\n');
  }

  /** Ends an event of a watch. */
  endRecord(): void {
    this.#sink.endRecord();
  }

  flush(): void {
    this.#sink.flush();
  }
}

/** Returns a function that prints one response and flushes it. */
export function printPage(options: PageOptions): (write: (page: Page) => void) => void {
  return (write) => {
    const page = new Page(options);
    write(page);
    page.flush();
  };
}

/** Fast path for printable ASCII, which most keys and values are. */
function quoteBytes(bytes: Uint8Array): string {
  for (const byte of bytes) {
    if (byte < 0x20 || byte > 0x7e || byte === 0x22 || byte === 0x5c) return quote(bytes);
  }
  return `"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')}"`;
}
