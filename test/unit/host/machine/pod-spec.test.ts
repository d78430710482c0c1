import { expect, it } from 'vitest';
import { limitsOf } from '../../../../src/host/machine/pods/pod-spec.ts';

it("a pod's memory limit and probes are read with Kubernetes' units, named ports and defaults", () => {
  const container = {
    resources: { limits: { memory: '1.5Gi' } },
    ports: [{ name: 'probe', containerPort: 2381 }],
    livenessProbe: { httpGet: { port: 'probe', path: '/livez' } },
    startupProbe: { exec: { command: ['true'] } },
  };
  expect(limitsOf({ spec: { containers: [container] } }, 'file')).toMatchObject({
    memoryLimit: { bytes: 1.5 * 2 ** 30 },
    probes: [{ name: 'livenessProbe', scheme: 'http', host: undefined, port: 2381, patienceMs: 40_000 }],
  });
  expect(limitsOf({ spec: { containers: [container, { name: 'sidecar' }] } }, 'file').probes).toEqual([]);
});
