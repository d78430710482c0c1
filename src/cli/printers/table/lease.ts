import type { LeaseTimeToLiveResponse } from '../../../protocol/wire/index.ts';
import type { Printer } from '../printer.ts';
import { keyText } from '../stored.ts';
import { hex16 } from '../text.ts';
import type { Listing } from './draw.ts';
import { rowsOf, type Show } from './show.ts';

type Methods = 'leaseGrant' | 'leaseRevoke' | 'leaseTimeToLive' | 'leaseList' | 'leaseKeepAlive';

export function leaseTables(show: Show, isHex: boolean): Pick<Printer, Methods> {
  const showTtl = ({ ID, TTL }: { readonly ID: bigint; readonly TTL: bigint }): void =>
    show({ head: ['LEASE', 'TTL'], rows: [[hex16(ID), `${TTL}s`]] });
  return {
    leaseGrant: showTtl,
    leaseRevoke: (id) => show({ head: ['LEASE', 'RESULT'], rows: [[hex16(id), 'revoked']] }),
    leaseTimeToLive: (response, withKeys) => show(timeToLive(response, withKeys, isHex)),
    leaseList: ({ leases }) => show({ head: ['LEASE'], rows: rowsOf(leases, ({ ID }) => [hex16(ID)]) }),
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
