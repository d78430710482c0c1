/** table/: prints tables with box-drawing characters. On a terminal, tables are fitted to its width. */
import type { LeaseTimeToLiveResponse } from '../../../protocol/wire/index.ts';
import { wrappingWidth } from '../../io/audience.ts';
import type { PrinterOptions } from '../options.ts';
import type { Printer } from '../printer.ts';
import { factTable } from '../report.ts';
import { hashKvRows, healthRows, offlineHashRows, snapshotRows } from '../rows.ts';
import { statusRows } from '../status-columns.ts';
import { keyText } from '../keys-and-values.ts';
import { hex16 } from '../text.ts';
import { authTables } from './auth.ts';
import { clusterTables } from './cluster.ts';
import type { Listing } from './draw.ts';
import { kvTables, ttlText } from './kv.ts';
import { rowsOf, type Show, showTo } from './show.ts';
import { showStatus } from './status.ts';

/** Every response has a table. The tables for --decode are in decoded.ts, because few commands need them. */
export function tablePrinter(options: PrinterOptions): Omit<Printer, `decoded${string}`> {
  const { hex } = options;
  const show = showTo(options);
  return {
    ...kvTables(show, hex, wrappingWidth(options) !== undefined),
    ...leaseTables(show, hex),
    ...clusterTables(show),
    ...authTables(show, hex),
    outcome: (_text, facts) => {
      if (facts !== undefined) show(factTable(facts));
    },
    line: () => undefined,
    report: (report) => [report.table(options)].flat().forEach((table) => show({ texts: table.head, ...table })),
    endpointHealth: (list) => show(healthRows(list)),
    endpointStatus: (list) => show(statusRows(list)),
    shortStatus: (list) => showStatus(options, list),
    endpointColumns: (list, columns) => show(statusRows(list, columns)),
    endpointHashKv: (list) => show(hashKvRows(list)),
    snapshotStatus: (status) => show(snapshotRows(status)),
    offlineHashKv: (hash) => show(offlineHashRows(hash)),
  };
}

type Methods = 'leaseGrant' | 'leaseRevoke' | 'leaseTimeToLive' | 'leaseList' | 'leaseKeepAlive';

function leaseTables(show: Show, isHex: boolean): Pick<Printer, Methods> {
  const showTtl = ({ ID, TTL }: { readonly ID: bigint; readonly TTL: bigint }): void =>
    show({ head: ['LEASE', 'TTL'], rows: [[hex16(ID), `${TTL}s`]] });
  return {
    leaseGrant: showTtl,
    leaseRevoke: (id) => show({ head: ['LEASE', 'RESULT'], rows: [[hex16(id), 'revoked']] }),
    leaseTimeToLive: (response, withKeys) => show(timeToLive(response, withKeys, isHex)),
    leaseList: ({ leases }, ttls) =>
      show({
        head: ['LEASE', ...(ttls ? ['REMAINING TTL'] : [])],
        rows: rowsOf(leases, ({ ID }) => [hex16(ID), ...(ttls ? [ttlText(ttls.get(ID))] : [])]),
      }),
    leaseKeepAlive: showTtl,
  };
}

function timeToLive(
  { ID, TTL, grantedTTL, keys }: LeaseTimeToLiveResponse,
  withKeys: boolean,
  isHex: boolean,
): Listing {
  const isExpired = grantedTTL === 0n && TTL === -1n;
  const times = isExpired ? ['', 'expired'] : [`${grantedTTL}s`, `${TTL}s`];
  const attached = withKeys ? [keys.map((key) => keyText(key, isHex)).join('\n')] : [];
  return {
    head: ['LEASE', 'GRANTED TTL', 'REMAINING TTL', ...(withKeys ? ['KEYS'] : [])],
    rows: [[hex16(ID), ...times, ...attached]],
    texts: ['KEYS'],
  };
}
