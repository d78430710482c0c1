import { spansOf } from '../../base/advice/render.ts';
import { messageOf } from '../../base/index.ts';
import { certificatesOf } from '../../client/tls/certificate-contents.ts';
import { type ClientConfig, within } from '../../client/index.ts';
import { createInspector, type FileCertificate } from '../../operations/cluster/index.ts';
import { checkNames, optionalChecks, parseEncryptionConfig, runDoctor } from '../../operations/doctor/index.ts';
import type { CheckName, DoctorReport, OptionalCheckName } from '../../operations/doctor/report.ts';
import { BOOLEAN, CALL, checkFields, type Rule } from '../check.ts';
import type { CallOptions, ConnectOptions, Login } from '../options.ts';
import { withCluster } from './access.ts';

/** The options of `doctor`. */
export interface DoctorOptions extends CallOptions {
  /** The checks to run, by the names that `etcdctl doctor --only` takes. Default: all but `objects`, and `hash` only where it is cheap. */
  readonly checks?: readonly CheckName[] | undefined;
  /** Demands the check `hash`, for which each member reads its whole database. */
  readonly hash?: boolean | undefined;
  /** Adds the check `objects`, which reads all of Kubernetes' objects. */
  readonly objects?: boolean | undefined;
  /** The content of the API server's EncryptionConfiguration, to test its keys. It implies `objects`. */
  readonly encryptionConfig?: string | Uint8Array | undefined;
  /** Checks to leave out. They are reported as skipped. */
  readonly skip?: readonly OptionalCheckName[] | undefined;
  /** Whether to fail on warnings, and on checks that cannot run because of how the cluster is set up. */
  readonly strict?: boolean | undefined;
  /** Where the members serve `/metrics`, if not at their client URLs. */
  readonly metricsUrls?: readonly string[] | undefined;
  /** Limits the whole operation. Default: none. */
  readonly timeoutMs?: number | undefined;
}

const SKIP: Rule = [
  `an array with any of ${optionalChecks.join(', ')}`,
  (value) => Array.isArray(value) && value.every((name) => optionalChecks.includes(name)),
];

const URLS: Rule = [
  'an array of URLs',
  (value) => Array.isArray(value) && value.every((url) => typeof url === 'string'),
];

const CHECKS: Rule = [
  `an array with at least one of ${checkNames.join(', ')}`,
  (value) => Array.isArray(value) && value.length > 0 && value.every((name) => checkNames.includes(name)),
];

/**
 * Checks all members of a cluster, and changes nothing.
 * @param cluster the options of `connect`
 * @throws EtcdError if no endpoint responds
 * @example
 * const { isOk, results } = await doctor({ endpoints: 'http://127.0.0.1:2379' });
 */
export async function doctor(
  cluster: ConnectOptions<unknown, Login>,
  options: DoctorOptions = {},
): Promise<DoctorReport> {
  checkFields('options', options, {
    ...CALL,
    checks: CHECKS,
    hash: BOOLEAN,
    objects: BOOLEAN,
    encryptionConfig: ['a string or bytes', (value) => typeof value === 'string' || value instanceof Uint8Array],
    skip: SKIP,
    strict: BOOLEAN,
    metricsUrls: URLS,
  });
  const { checks, hash, skip, strict: isStrict, metricsUrls = [], encryptionConfig } = options;
  const encryption =
    encryptionConfig === undefined
      ? undefined
      : await parseEncryptionConfig(Buffer.from(encryptionConfig)).catch((error: unknown) => {
          throw new TypeError(`options.encryptionConfig is invalid: ${messageOf(error)}`);
        });
  const objects = options.objects === true || encryption !== undefined;
  return withCluster(cluster, options, (access, signal, config) => {
    const inspector = {
      ...createInspector({ ...config, metricsUrls }),
      certificateFiles: async () => ownCertificates(config),
    };
    return within(
      runDoctor(
        { access, inspector, encryption, print: (value) => spansOf(value, {}) },
        { checks, hash, objects, skip, isStrict },
      ),
      { signal },
    );
  });
}

const ownCertificates = ({ tls }: ClientConfig): FileCertificate[] => [
  ...certificatesIn('--cert', 'tls.cert', tls?.loaded?.cert).slice(0, 1),
  ...certificatesIn('--cacert', 'tls.ca', tls?.loaded?.ca),
];

const certificatesIn = (flag: FileCertificate['flag'], path: string, pem: string | Uint8Array = '') =>
  certificatesOf(pem).map((certificate) => ({ flag, path, certificate }));
