import type { SrvRecord } from 'node:dns';

export type RecordLookup = { readonly name: string; readonly scheme: 'https' | 'http' } & (
  | { readonly records: readonly (SrvRecord & { readonly host: string })[]; readonly error?: undefined }
  | { readonly records?: undefined; readonly error: unknown }
);

/**
 * Looks up a cluster's client endpoints in the SRV records `_etcd-client-ssl[-NAME]._tcp.DOMAIN` and
 * `_etcd-client[-NAME]._tcp.DOMAIN`. Most domains have only one of the two, so a failure is a part of the result.
 */
export function lookUpClientRecords(
  domain: string,
  serviceName: string,
  resolveSrv: (name: string) => Promise<SrvRecord[]>,
): Promise<[secure: RecordLookup, insecure: RecordLookup]> {
  const lookUp = async (scheme: RecordLookup['scheme'], service: string): Promise<RecordLookup> => {
    const name = `_${service}${serviceName && `-${serviceName}`}._tcp.${domain}`;
    try {
      const records = (await resolveSrv(name)).map((record) => ({ ...record, host: record.name.replace(/\.$/, '') }));
      return { name, scheme, records };
    } catch (error) {
      return { name, scheme, error };
    }
  };
  return Promise.all([lookUp('https', 'etcd-client-ssl'), lookUp('http', 'etcd-client')]);
}
