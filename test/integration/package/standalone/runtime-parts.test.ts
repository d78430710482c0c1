/** The build removes the parts of Bun that seem unused. These tests cover parts that only a few commands need. */
import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { OwnEtcd } from '../../../support/servers/own-etcd.ts';
import { lastingPorts } from '../../../support/servers/ports.ts';
import { asTyped, run, type RunOptions } from '../../../support/processes/run.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { wordsOf } from '../../../support/words.ts';
import { buildWithBytecode, builtFile } from './file.ts';

/** The executable contains no locale data for German. */
const env = { PATH: process.env.PATH ?? '', LANG: 'de_DE.UTF-8', LC_ALL: 'de_DE.UTF-8', TZ: 'Asia/Tokyo' };

describe.each([
  ['the usual file', () => dirname(builtFile())],
  ['the file with bytecode', buildWithBytecode],
])('%s', (_, build) => {
  const cwd = temporaryFolder('runtime-parts-');
  let tools: string;
  let server: OwnEtcd;
  let endpoint: string;

  beforeAll(async () => {
    tools = build();
    const [client, peer] = await lastingPorts(2);
    endpoint = `http://127.0.0.1:${client}`;
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(join(cwd, 'jwt'), privateKey.export({ type: 'pkcs8', format: 'pem' }));
    const flags = [
      '--name=a',
      `--data-dir=${cwd}/data`,
      `--listen-client-urls=${endpoint}`,
      `--advertise-client-urls=${endpoint}`,
      `--listen-peer-urls=https://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=https://127.0.0.1:${peer}`,
      '--peer-auto-tls',
      '--bcrypt-cost=4',
      `--auth-token=jwt,priv-key=${cwd}/jwt,sign-method=ES256`,
    ];
    server = new OwnEtcd(flags, env, [join(tools, 'etcd')]);
    await server.says('ready to serve client requests');
    await etcdctl('put from/a one');
  }, 300_000);
  afterAll(() => server.stop('SIGKILL'));

  async function etcdctl(line: string, how: Partial<RunOptions> = {}): Promise<string> {
    const argv = [join(tools, 'etcdctl'), `--endpoints=${endpoint}`, ...wordsOf(line)] as const;
    const { stdout, stderr } = await run({ argv, env, cwd, ...how });
    return stdout.toString() + stderr.toString();
  }

  it('the standalone executable can generate certificates', () => {
    expect(readFileSync(join(cwd, 'data/fixtures/peer/cert.pem'), 'utf8')).toContain('BEGIN CERTIFICATE');
  });

  it('the standalone executable can format numbers', async () => {
    const line = `make-mirror --once --prefix=from/ --dest-prefix=to/ ${endpoint}`;
    const argv = ['sh', '-c', asTyped(`${join(tools, 'etcdctl')} --endpoints=${endpoint} ${line}`)] as const;
    expect(await etcdctl(line, { argv, terminal: true })).toContain('100% of 1');
  });

  it('the standalone executable can start worker threads', async () => {
    const hasKeys = async () => expect(await etcdctl('get load/ --prefix --limit=1 --keys-only')).toMatch(/^load/);
    const said = await etcdctl('check perf --load=l --prefix=load/', {
      steps: [{ shell: 'until there are keys' }, { signal: 'SIGINT' }],
      shell: () => vi.waitFor(hasKeys, 30_000),
      timeoutMs: 50_000,
    });
    expect(said).toMatch(/^interrupted after .* and [1-9][\d,]* puts/);
  });

  it('the standalone executable can hash passwords and sign tokens', async () => {
    for (const line of ['user add root:secret', 'user grant-role root root', 'auth enable']) await etcdctl(line);
    expect(await etcdctl('get from/a --user=root:wrong')).toContain('authentication failed');
    expect(await etcdctl('get from/a --user=root:secret')).toBe('from/a\none\n');
  });
});
