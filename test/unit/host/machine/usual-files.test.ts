import { mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { Home } from '../../../support/home.ts';
import { runCli } from '../../../support/cli.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

let root: string;
beforeEach(() => {
  root = temporaryFolder('node-');
});

const put = (path: string, content = ''): void => {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), content);
};

/** Returns the stored context, or the error. */
async function add(...flags: string[]): Promise<unknown> {
  const home = new Home();
  try {
    const env = { ...home.env, ETCDCTL_LOCAL_ROOT: root };
    const { code, err } = await runCli(['context', 'add', 'prod', ...flags], undefined, { env });
    return code === 0 ? home.read('prod') : err;
  } finally {
  }
}

const kubernetes = '/etc/kubernetes/static-pod-resources/etcd-certs';
const rancher = (name: string): [string, string, string, string] => {
  const folder = `/var/lib/rancher/${name}/server/tls/etcd`;
  return [name, `${folder}/server-ca.crt`, `${folder}/server-client.crt`, `${folder}/server-client.key`];
};

describe('context add on a node that has only certificates', () => {
  it.each([
    [
      'kubeadm',
      ...['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'].map(
        (file) => `/etc/kubernetes/pki/etcd/${file}`,
      ),
    ],
    rancher('k3s'),
    rancher('rke2'),
    ['kubespray', ...['ca.pem', 'admin-node1.pem', 'admin-node1-key.pem'].map((file) => `/etc/ssl/etcd/ssl/${file}`)],
    [
      'kubespray',
      ...['ca.pem', `admin-${hostname()}.pem`, `admin-${hostname()}-key.pem`].map(
        (file) => `/etc/ssl/etcd/ssl/${file}`,
      ),
    ],
  ])('context add finds the default certificates of %s', async (layout, cacert = '', cert = '', key = '') => {
    expect(await add()).toContain('no etcd member was found');
    for (const path of [cacert, cert, key]) put(path);
    expect(await add(`--local-member=${layout}`)).toEqual(await add());
    expect(await add()).toEqual({
      version: 1,
      endpoints: ['https://127.0.0.1:2379'],
      cacert: root + cacert,
      cert: root + cert,
      key: root + key,
    });
  });

  it('context add on OpenShift parses the etcd.env script, and translates its paths to the node', async () => {
    const inPod = '/etc/kubernetes/static-pod-certs';
    put(
      `${kubernetes}/configmaps/etcd-scripts/etcd.env`,
      `#!/bin/sh
export ALL_ETCD_ENDPOINTS="https://10.0.0.1:2379,https://10.0.0.2:2379"
export ETCDCTL_API="3"
export ETCDCTL_CACERT="${inPod}/configmaps/etcd-all-bundles/server-ca-bundle.crt"
export ETCDCTL_CERT="${inPod}/secrets/etcd-all-certs/etcd-peer-NODE_NAME.crt"
export ETCDCTL_ENDPOINTS="https://10.0.0.1:2379,https://10.0.0.2:2379"
export ETCDCTL_KEY="${inPod}/secrets/etcd-all-certs/etcd-peer-NODE_NAME.key"
`,
    );
    put(`${kubernetes}/configmaps/etcd-all-bundles/server-ca-bundle.crt`);
    const pair = `${kubernetes}/secrets/etcd-all-certs/etcd-peer-${hostname()}`;
    for (const end of ['crt', 'key']) put(`${pair}.${end}`);
    expect(await add('--local-member=openshift')).toEqual({
      version: 1,
      endpoints: ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'],
      cacert: `${root}${kubernetes}/configmaps/etcd-all-bundles/server-ca-bundle.crt`,
      cert: `${root}${pair}.crt`,
      key: `${root}${pair}.key`,
    });
  });

  it('context add --local-member names the certificate file that is missing', async () => {
    put('/etc/kubernetes/pki/etcd/ca.crt');
    expect(await add('--local-member=kubeadm')).toContain(
      `this is not a control plane node of kubeadm: there is no ${root}/etc/kubernetes/pki/etcd/healthcheck-client.crt`,
    );
    for (const layout of ['openshift', 'kubespray'] as const) {
      expect(await add(`--local-member=${layout}`)).toMatch(/ca\.pem\n|etcd\.env: no such file or directory\n/);
    }
  });

  it('context add asks which member is meant if the manifest is broken and a packaged etcd service exists', async () => {
    for (const file of ['ca.crt', 'healthcheck-client.crt', 'healthcheck-client.key'])
      put(`/etc/kubernetes/pki/etcd/${file}`);
    put('/etc/kubernetes/manifests/etcd.yaml', 'spec: [');
    put('/etc/default/etcd', 'ETCD_NAME=other');
    expect(await add('--local-member=kubeadm')).toMatchObject({ cacert: `${root}/etc/kubernetes/pki/etcd/ca.crt` });
    expect(await add()).toContain('which cluster is meant? found kubeadm, debian');
  });
});
