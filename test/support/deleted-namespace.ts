/** Deletes a namespace of a real Kubernetes cluster, restores it by the printed steps, and asks that cluster's kubectl. */
import { expect } from 'vitest';
import type { JsonObject } from '../../src/base/text/parse-json.ts';
import { nameOf, objectAt, objectsAt, remove, textAt } from '../../src/ecosystem/kubernetes/fields.ts';
import { printedCommands } from './printed-commands.ts';
import { shellQuote } from './processes/run.ts';
import { eventually } from './until.ts';

export interface Cluster {
  /** 16 for Kubernetes 1.16. */
  readonly minor: number;
  /** Our etcdctl with its connection. */
  readonly etcdctl: string;
  /** Runs a script with bash. */
  readonly run: (script: string) => Promise<{ readonly code: number; readonly out: string; readonly err: string }>;
  /** A script that does the work of a missing kubelet, by marking the Pod of the Job as succeeded. */
  readonly finishJob?: string;
}

const PASSWORD = 'not-for-argv';

/** Puts a kubectl on PATH that records its arguments, which every user of the machine can see. */
const RECORD_ARGUMENTS = `mkdir -p recorder
  printf '#!/bin/sh\\necho "$*" >>recorder/arguments\\nexec "%s" "$@"\\n' "$(command -v kubectl)" >recorder/kubectl
  chmod +x recorder/kubectl
  PATH=$PWD/recorder:$PATH`;

function definition(minor: number): object {
  const names = { group: 'example.test', scope: 'Namespaced', names: { kind: 'Mouse', plural: 'mice' } };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: `apiextensions.k8s.io/${minor < 22 ? 'v1beta1' : 'v1'}`,
    kind: 'CustomResourceDefinition',
    metadata: { name: 'mice.example.test' },
    spec: { ...names, versions: [{ name: 'v1', served: true, storage: true, ...(minor >= 22 && { schema }) }] },
  };
}

function objects(minor: number, settings: object = { kept: 'a', removed: 'b' }): object[] {
  const pod = (restartPolicy: string, seconds: string) => ({
    hostNetwork: true,
    restartPolicy,
    tolerations: [{ operator: 'Exists' }],
    terminationGracePeriodSeconds: 0,
    containers: [{ name: 'c', image: 'localhost/cat:1', imagePullPolicy: 'Never', command: ['sleep', seconds] }],
  });
  const job = { template: { spec: pod('Never', '0') } };
  const labels = { app: 'web' };
  const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'kept' };
  const route =
    minor < 22
      ? { backend: { serviceName: 'web', servicePort: 80 } }
      : { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
  const of = (apiVersion: string, kind: string, name: string, rest: object) => ({
    apiVersion,
    kind,
    metadata: { name, namespace: kind === 'PersistentVolume' ? undefined : 'shop' },
    ...rest,
  });
  return [
    of('v1', 'PersistentVolume', 'shop', {
      spec: { ...storage, capacity: { storage: '1Gi' }, hostPath: { path: '/no-such-path' } },
    }),
    of('v1', 'PersistentVolumeClaim', 'data', { spec: { ...storage, resources: { requests: { storage: '1Gi' } } } }),
    of('v1', 'ConfigMap', 'settings', { data: settings }),
    of('v1', 'Secret', 'db', { stringData: { password: PASSWORD } }),
    of('v1', 'Service', 'web', { spec: { clusterIP: 'None', selector: labels, ports: [{ port: 80 }] } }),
    of('apps/v1', 'Deployment', 'web', {
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod('Always', 'infinity') } },
    }),
    of(minor < 21 ? 'batch/v1beta1' : 'batch/v1', 'CronJob', 'report', {
      spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: job } },
    }),
    of('batch/v1', 'Job', 'migration', { spec: job }),
    of(`networking.k8s.io/${minor < 22 ? 'v1beta1' : 'v1'}`, 'Ingress', 'web', { spec: route }),
    of('example.test/v1', 'Mouse', 'first', { spec: { tail: 7 } }),
  ];
}

const piped = (items: readonly object[], command: string): string =>
  `printf %s ${shellQuote(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))} | kubectl ${command} -f -`;

/** Returns an object without the fields that Kubernetes assigns, and without those that stop a Job. */
function content(object: JsonObject): unknown {
  const spec = objectAt(object, 'spec');
  remove(object, 'status');
  remove(spec, 'suspend', 'parallelism', 'claimRef');
  const lastApplied = textAt(object, 'metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration');
  const text = JSON.stringify({ ...object, metadata: { name: nameOf(object), lastApplied } });
  return JSON.parse(text.replaceAll(textAt(object, 'metadata', 'uid'), 'UID'));
}

/** @param source where the objects are read after the deletion */
export async function checkNamespaceComesBack(cluster: Cluster, source: 'history' | 'snapshot'): Promise<void> {
  const { minor, etcdctl, run, finishJob = '' } = cluster;
  const must = async (script: string): Promise<string> => {
    const result = await run(`set -e -o pipefail\n${script}`);
    expect(result.code, `${script}\n${result.err}`).toBe(0);
    return result.out;
  };
  const until = (script: string) => eventually(() => must(script), { timeoutMs: 240_000, intervalMs: 1000 });
  const contents = async () =>
    objectsAt(JSON.parse(await must(piped(objects(minor), 'get -o json'))), 'items').map(content);
  const isBound = 'kubectl get -n shop pvc/data -o jsonpath={.status.phase} | grep Bound';

  await must(piped([definition(minor), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } }], 'apply'));
  await until('kubectl get -n shop serviceaccount/default && kubectl get mice');
  await must(piped(objects(minor), 'apply'));
  await until(`${isBound}\n${finishJob}\nkubectl wait -n shop --for=condition=Complete --timeout=5s job/migration`);
  const before = await contents();
  if (source === 'snapshot') await must(`${etcdctl} snapshot save shop.db`);
  await must('kubectl delete namespace shop');

  // Without --rev, the error names the command that reads the history.
  const commandsIn = ({ err }: { err: string }): string[] => printedCommands(err.replaceAll('sudo etcd', 'etcd'));
  const sudo = etcdctl.startsWith('sudo ') ? 'sudo ' : '';
  const read =
    source === 'snapshot'
      ? 'etcdutl snapshot get shop.db --namespace=shop --manifest'
      : commandsIn(await run(`${etcdctl} get --namespace=shop --manifest`))[0];
  const printed = await run(`${sudo}${read}`);
  expect(printed.err).not.toContain('are left out');
  expect(printed.err).not.toContain('--kubernetes-version');
  const steps = commandsIn(printed).map((step) => sudo + step);
  expect(steps).toHaveLength(2);
  const traced = await must([RECORD_ARGUMENTS, ...steps, 'cat recorder/arguments'].join('\n'));
  expect(traced).toContain('patch Secret.v1./db');
  expect(traced).not.toContain(PASSWORD);

  await until(isBound);
  expect(await contents()).toEqual(before);
  expect(await must('kubectl get -n shop configmap/settings mouse/first -o jsonpath={..manager}')).not.toContain(
    'etcdctl',
  );
  // The guards stop both steps now, so the claim stays bound.
  expect(await run(steps[0] ?? '')).toMatchObject({ code: 1, err: expect.stringContaining('already exists') });
  await must(piped(objects(minor, { kept: 'c' }), 'apply'));
  expect(await run(steps[1] ?? '')).toMatchObject({
    code: 1,
    err: expect.stringContaining('settings is left as it is'),
  });
  expect(JSON.parse(await must('kubectl get -n shop configmap/settings -o json')).data).toEqual({ kept: 'c' });

  // The controller works in order, so it has handled the restored Job once a newer Job has a Pod.
  await must('kubectl create -n shop job later --from=cronjob/report');
  await until('kubectl get -n shop pods -l job-name=later -o name | grep .');
  await until('kubectl get -n shop pods -l app=web -o name | grep .');
  expect(await must('kubectl get -n shop pods -l job-name=migration -o name')).toBe('');
  await must(`${isBound}; kubectl delete namespace/shop pv/shop`);
}
