/** Whenever a setting of the server comes from a closed set, its error keeps etcd's text and lists that set. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

async function failedStart(flags: readonly string[], env: Record<string, string> = {}) {
  const [client, peer] = await lastingPorts(2);
  const place = [
    `--listen-client-urls=http://127.0.0.1:${client}`,
    `--advertise-client-urls=http://127.0.0.1:${client}`,
    `--listen-peer-urls=http://127.0.0.1:${peer}`,
    `--data-dir=${temporaryFolder('closed-set')}`,
  ];
  const server = new OwnEtcd([...flags, ...place], env);
  const { code } = await server.ended;
  return { code, lines: server.log.trimEnd().split('\n') };
}

async function expectLogged(start: ReturnType<typeof failedStart>, error: string, values: string): Promise<void> {
  const { code, lines } = await start;
  expect(code).toBe(1);
  expect(JSON.parse(lines.at(-1) ?? '')).toMatchObject({ error, hint: expect.stringContaining(values) });
}

it.each([
  ['initial-cluster-state', 'old', 'invalid value', 'new, existing'],
  ['feature-gates', 'Foo=true', 'unrecognized feature gate: Foo', 'AllAlpha, AllBeta, CompactHashCheck'],
])('--%s=%s lists the valid values between the error and the usage', async (name, value, cause, values) => {
  const { code, lines } = await failedStart([`--${name}=${value}`]);
  expect(code).toBe(2);
  expect(lines.slice(0, 3)).toEqual([
    `invalid value "${value}" for flag -${name}: ${cause}`,
    expect.stringContaining(`hint: the valid values are ${values}`),
    'Usage:',
  ]);
});

it.each([
  ['--log-level=verbose', 'unrecognized level: "verbose"', 'debug, info, warn, error'],
  ['--logger=syslog', 'unknown logger option "syslog"', 'zap'],
  ['--auto-compaction-mode=daily', 'unknown auto-compaction-mode "daily"', 'periodic, revision'],
  ['--cipher-suites=AES', 'unexpected TLS cipher suite "AES"', 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'],
])('%s logs the valid values beside the error', (flag, error, values) =>
  expectLogged(failedStart([flag]), error, values),
);

it.each(['127.0.0.1:1', 'localhost:1', '[::1]:1'])('the address %s without a scheme gets a hint', async (address) => {
  const { code, lines } = await failedStart([`--listen-client-urls=${address}`]);
  expect([code, lines[1]]).toEqual([2, `hint: begin the URL with http:// or https://, as in http://${address}`]);
});

it('the error of a variable lists the valid values', () =>
  expectLogged(
    failedStart([], { ETCD_INITIAL_CLUSTER_STATE: 'old' }),
    'invalid value "old" for ETCD_INITIAL_CLUSTER_STATE: invalid value',
    'new, existing',
  ));

it('the error of a configuration file lists the valid values', async () => {
  const file = join(temporaryFolder('closed-set'), 'etcd.yaml');
  writeFileSync(file, 'initial-cluster-state: old\n');
  await expectLogged(
    failedStart([`--config-file=${file}`]),
    'unexpected error setting up initial-cluster-state: invalid value',
    'new, existing',
  );
});
