/** Pseudo-random requests for the histories. */
import { base64, type Gateway } from '../../../support/servers/gateway.ts';
import type { Random } from '../../../support/random.ts';

export type Writer = (gateway: Gateway, random: Random) => Promise<unknown>;

const valueOf = (random: Random): string =>
  base64(`${random.below(1e9)}.`.repeat(random.below(25) === 0 ? 1200 : 1 + random.below(30)));

/** Requests of every kind, of which some fail. */
export const anyRequest: Writer = (gateway, random) => {
  const name = `k${random.below(300)}`;
  const key = base64(name);
  const lease = 1 + random.below(12);
  const value = valueOf(random);
  const switchKey = base64('switch');
  const compare = random.pick([
    { key, target: 'VERSION', result: 'GREATER', version: 1 },
    { key: switchKey, target: 'VALUE', value: base64('on') },
    { key, range_end: base64(`${name}5`), target: 'MOD', result: 'LESS', mod_revision: 150 },
  ]);
  const success = [{ request_put: { key, value } }, { request_put: { key: base64(`${name}/t`), value } }];
  if (random.below(2) === 0) return gateway.call('kv/put', { key, value });
  const [path, body] = random.pick<[string, object]>([
    ['kv/put', { key, value, lease }],
    ['kv/put', { key, ignore_value: true }],
    ['kv/put', { key: switchKey, value: base64(random.pick(['on', 'off'])) }],
    ['kv/deleterange', { key }],
    ['kv/deleterange', { key, range_end: base64(`${name}3`) }],
    ['kv/txn', { compare: [compare], success, failure: [{ request_delete_range: { key } }] }],
    ['lease/grant', { ID: lease, TTL: 9000 }],
    ['kv/lease/revoke', { ID: lease }],
  ]);
  return gateway.call(path, body);
};

/**
 * Writes like Kubernetes' API server: every write is a transaction that compares the revision it has read, and some
 * writes conflict.
 */
export const kubernetesRequest: Writer = async (gateway, random) => {
  const lease = 1 + random.below(4);
  if (random.below(20) === 0)
    return gateway.call(random.pick(['lease/grant', 'kv/lease/revoke']), { ID: lease, TTL: 9000 });
  const number = random.below(200);
  const key = base64(`k${number}`);
  const { kvs: [current] = [] } = await gateway.call<{ kvs?: { mod_revision: string }[] }>('kv/range', { key });
  const send = (operation: object): Promise<unknown> =>
    gateway.call('kv/txn', {
      compare: [{ key, target: 'MOD', mod_revision: current?.mod_revision ?? 0 }],
      success: [operation],
      failure: [{ request_range: { key } }],
    });
  const put = (): object => ({ request_put: { key, value: valueOf(random), lease: number < 30 ? lease : 0 } });
  const write = (): object => (current && random.below(6) === 0 ? { request_delete_range: { key } } : put());
  await send(write());
  return random.below(10) === 0 ? send(write()) : undefined;
};
