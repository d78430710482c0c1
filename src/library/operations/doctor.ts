import { X509Certificate } from 'node:crypto';
import { type ClientConfig, within } from '../../client/index.ts';
import { createInspector, type FileCertificate } from '../../operations/cluster/index.ts';
import { checkNames, runDoctor } from '../../operations/doctor/index.ts';
import { BOOLEAN, CALL, checkFields, type Rule } from '../check.ts';
import type { CallOptions, ConnectOptions } from '../options.ts';
import { withCluster } from './access.ts';

type CheckName =
  | 'members'
  | 'leader'
  | 'certificates'
  | 'alarms'
  | 'quota'
  | 'space'
  | 'versions'
  | 'learners'
  | 'lag'
  | 'disk'
  | 'network'
  | 'files'
  | 'transport'
  | 'hash';

export interface DoctorOptions extends CallOptions {
  /** Default: all but `hash`. */
  readonly checks?: readonly CheckName[];
  /** Adds the check `hash`, for which each member reads its whole database. */
  readonly hash?: boolean;
  /** Whether warnings count as failures. */
  readonly strict?: boolean;
  /** Limits the whole operation. Default: none. */
  readonly timeoutMs?: number;
}

export interface Finding {
  /** `unknown`: the check could not be done. */
  readonly level: 'fail' | 'warn' | 'unknown';
  readonly member?: string;
  readonly text: string;
  readonly fix?: string;
  /** Sizes in bytes, durations in milliseconds, IDs in hexadecimal. */
  readonly values?: Readonly<Record<string, string | number>>;
}

export interface DoctorReport {
  /** Everything was checked, and nothing failed. */
  readonly isOk: boolean;
  readonly results: readonly { readonly check: CheckName; readonly findings: readonly Finding[] }[];
  readonly tookMs: number;
}

const CHECKS: Rule = [
  `an array with at least one of ${checkNames.join(', ')}`,
  (value) => Array.isArray(value) && value.length > 0 && value.every((name) => checkNames.includes(name)),
];

/**
 * Checks all members of a cluster, and changes nothing.
 * @param cluster the options of `connect`
 * @throws EtcdError if no endpoint responds
 */
export async function doctor(cluster: ConnectOptions<unknown>, options: DoctorOptions = {}): Promise<DoctorReport> {
  checkFields('options', options, { ...CALL, checks: CHECKS, hash: BOOLEAN, strict: BOOLEAN });
  const { checks, hash, strict: isStrict } = options;
  return withCluster(cluster, options, (access, signal, config) => {
    const inspector = { ...createInspector(config), certificateFiles: async () => ownCertificates(config) };
    return within(runDoctor({ access, inspector }, { checks, hash, isStrict }), { signal });
  });
}

const ownCertificates = ({ tls }: ClientConfig): FileCertificate[] => [
  ...certificatesIn('--cert', 'tls.cert', tls?.loaded?.cert).slice(0, 1),
  ...certificatesIn('--cacert', 'tls.ca', tls?.loaded?.ca),
];

function certificatesIn(flag: FileCertificate['flag'], path: string, pem: string | Uint8Array = ''): FileCertificate[] {
  const blocks = Buffer.from(pem)
    .toString('latin1')
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g);
  return (blocks ?? []).map((block) => ({ flag, path, certificate: new X509Certificate(block) }));
}
