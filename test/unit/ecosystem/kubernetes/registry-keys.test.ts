import { describe, expect, it } from 'vitest';
import { parseRegistryKey } from '../../../../src/ecosystem/kubernetes/registry-keys.ts';

describe('parseRegistryKey', () => {
  it.each([
    ['/registry/pods/default/web-1', 'pods', 'default', 'web-1'],
    ['/registry/namespaces/default', 'namespaces', undefined, 'default'],
    ['/registry/minions/node-1', 'nodes', undefined, 'node-1'],
    ['/registry/controllers/default/old', 'replicationcontrollers', 'default', 'old'],
    ['/registry/services/specs/default/kubernetes', 'services', 'default', 'kubernetes'],
    ['/registry/services/endpoints/default/kubernetes', 'endpoints', 'default', 'kubernetes'],
    ['/registry/ingress/shop/front', 'ingresses', 'shop', 'front'],
    ['/registry/leases/kube-node-lease/node-1', 'leases', 'kube-node-lease', 'node-1'],
    [
      '/registry/clusterroles/system:controller:job-controller',
      'clusterroles',
      undefined,
      'system:controller:job-controller',
    ],
    ['/registry/cert-manager.io/certificates/shop/tls', 'certificates.cert-manager.io', 'shop', 'tls'],
    ['/registry/cert-manager.io/clusterissuers/acme', 'clusterissuers.cert-manager.io', undefined, 'acme'],
    [
      '/registry/apiregistration.k8s.io/apiservices/v1.apps',
      'apiservices.apiregistration.k8s.io',
      undefined,
      'v1.apps',
    ],
    ['/registry/masterleases/10.0.0.1', 'masterleases', undefined, '10.0.0.1'],
    ['/registry/ranges/serviceips', 'ranges', undefined, 'serviceips'],
    ['/kubernetes.io/pods/default/web-1', 'pods', 'default', 'web-1'],
    ['/kubernetes.io/operator.openshift.io/etcds/cluster', 'etcds.operator.openshift.io', undefined, 'cluster'],
    ['/openshift.io/routes/shop/front', 'routes', 'shop', 'front'],
    ['/openshift.io/oauth/accesstokens/sha256~x', 'oauthaccesstokens', undefined, 'sha256~x'],
    ['/openshift.io/useridentities/ldap:ann', 'identities', undefined, 'ldap:ann'],
  ])('the registry key %s is split into kind, namespace and name', (key, kind, namespace, name) => {
    expect(parseRegistryKey(key)).toEqual({ kind, namespace, name });
  });

  it.each([
    'compact_rev_key',
    '/registry',
    '/registry/',
    '/registry/health',
    '/registry/pods/',
    '/registry/pods/default/',
    '/registry//default/web-1',
    '/registry/pods/default/web-1/more',
    '/registry/services/specs',
    '/registry/cert-manager.io/certificates',
    '/registry/cert-manager.io//shop/tls',
    '/registries/pods/default/web-1',
    'registry/pods/default/web-1',
  ])('the key %s is not treated as a Kubernetes object', (key) => {
    expect(parseRegistryKey(key)).toBeUndefined();
  });
});
