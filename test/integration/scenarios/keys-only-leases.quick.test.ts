/** etcd 3.7 omits the leases from a keys-only response. Our own formats that show a lease must show the real lease. */
import { beforeAll, expect, it } from 'vitest';
import { openClient } from '../../../src/client/index.ts';
import { runPatiently } from '../../support/cli.ts';
import { describeTogether } from './harness/scenario.ts';

const LEASE = 0x1234567890abcdefn;
const HEX = LEASE.toString(16);
const VALUE = 'the-value';
const HOLDER = '/registry/pods/shop/holder';

describeTogether('leases with --keys-only', {}, (scene) => {
  let leasedAt: bigint;
  beforeAll(async () => {
    const client = await scene.client();
    await client.grant(3600n, LEASE);
    await client.put(HOLDER, VALUE, { lease: LEASE });
    await client.put('/registry/pods/shop/plain', VALUE);
    await Promise.all(
      Array.from({ length: 120 }, (_, at) => client.put(`many/${1000 + at}`, VALUE, at % 119 ? {} : { lease: LEASE })),
    );
    await client.put('detached', VALUE, { lease: LEASE });
    leasedAt = await client.revision();
    await client.put('detached', VALUE);
  });

  async function etcdctl(line: string, stdin = ''): Promise<string> {
    const argv = [...line.split(' '), `--endpoints=${scene.cluster.endpoints.join()}`];
    const { code, out, err } = await runPatiently(argv, openClient, { stdin });
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).not.toContain(VALUE);
    return out;
  }

  const leasedKeys = (table: string): string[] =>
    table.split('\n').flatMap((row) => (row.includes(HEX) ? [row.split(/ +/)[1]!] : []));

  it.each([
    [HOLDER, [HOLDER]],
    ['/registry/ --prefix', [HOLDER]],
    ['/registry/ --prefix --decode', [HOLDER]],
    ['/registry/ --prefix --consistency=s', [HOLDER]],
    ['--namespace=shop', [HOLDER]],
    ['many/ --prefix', ['many/1000', 'many/1119']],
    ['many/ --prefix --order=DESCEND', ['many/1119', 'many/1000']],
    ['many/ --prefix --order=DESCEND --limit=2', ['many/1119']],
    ['detached', []],
  ])('the table of get %s --keys-only shows the lease of the keys %j', async (args, keys) => {
    expect(leasedKeys(await etcdctl(`get ${args} --keys-only -w table`))).toEqual(keys);
  });

  it('the table of get --keys-only --rev shows the lease that the key had at that revision', async () => {
    expect(leasedKeys(await etcdctl(`get detached --keys-only --rev=${leasedAt} -w table`))).toEqual(['detached']);
  });

  it.each(['json', 'yaml'])('get --keys-only --decode -w %s shows the lease', async (format) => {
    expect(await etcdctl(`get ${HOLDER} --keys-only --decode -w ${format}`)).toContain(HEX);
  });

  it('the table of a txn shows the lease for a get with --keys-only, in both branches', async () => {
    const get = 'get /registry/ --prefix --keys-only\n';
    expect(leasedKeys(await etcdctl('txn -w table', `\n${get}\n\n`))).toEqual([HOLDER]);
    expect(leasedKeys(await etcdctl('txn -w table', `version("none") = "1"\n\n\n${get}\n`))).toEqual([HOLDER]);
  });

  it("get --keys-only -w json prints the server's response, as Go's etcdctl does", async () => {
    const json = await etcdctl(`get ${HOLDER} --keys-only -w json`);
    expect(json.includes(`"lease":${LEASE}`)).toBe(!scene.since('3.7'));
  });
});
