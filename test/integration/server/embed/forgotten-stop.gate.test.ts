import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

/** Uses the built library, with a client of each kind left open. */
const program = (options: string): string => `
  import { startCluster } from './bin/library.js';
  import { connect } from './bin/client.js';
  import { Etcd3 } from 'etcd3';
  const cluster = await startCluster(${options});
  const { endpoints, tls } = cluster;
  await cluster.client().put('a').value('1');
  await (await connect({ endpoints, ...(tls && { tls }) })).put('b', '2');
  const credentials = tls && { rootCertificate: Buffer.from(tls.ca), certChain: Buffer.from(tls.cert), privateKey: Buffer.from(tls.key) };
  await new Etcd3({ hosts: [...endpoints], credentials }).put('c').value('3');
  await cluster.members[0].restart();
  console.log(JSON.stringify(await cluster.dump()));`;

// A TLS connection to an IP address would make Node warn.
it.each(['{ size: 3 }', '{ tls: true }'])(
  'a program exits even if it forgets to stop a cluster with the options %s',
  async (options) => {
    const argv = ['--input-type=module', '--eval', program(options)];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, argv, { timeout: 50_000 });
    expect([stdout, stderr]).toEqual(['{"a":"1","b":"2","c":"3"}\n', '']);
  },
);
