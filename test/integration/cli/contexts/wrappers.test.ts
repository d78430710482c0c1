/**
 * Two clusters answer at the same loopback address: `here` on this machine, and `staging` behind a wrapper. bash and Go's
 * etcdctl show which cluster an alias reaches. Scripts stand in for the wrappers.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PATIENT_ENV, run, shellQuote } from '../../../support/processes/run.ts';
import { subject } from '../../../support/processes/subject.ts';
import { describeNewestEtcd } from '../../../support/servers/describe-etcd.ts';
import { type EtcdCluster, startCluster } from '../../../support/servers/etcd-server.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';
import { bodyOf, wrapperForms } from '../../../support/wrapper-forms.ts';

const LOCAL = 'sudo su sshpass clear'.split(' ');
const AWAY =
  `ssh docker docker-compose podman nerdctl crictl ctr lxc incus machinectl nsenter ip vagrant minikube multipass
  juju ansible k3s microk8s aws-vault in-staging.sh`.split(/\s+/);

/** Runs the first argument that is a wrapper or has the word etcdctl, with the arguments after it. */
const RUN_NEXT = `while [ $# -gt 0 ]; do
  case $1 in *etcdctl*\\ *|*\\ etcdctl) exec bash -c "$*" ;; esac
  case " etcdctl kubectl ${[...LOCAL, ...AWAY].join(' ')} " in *" $1 "*) exec "$@" ;; esac
  shift
done`;

function standIns(go: string, [here, staging]: string[]): Record<string, string> {
  const pod = {
    metadata: { name: 'etcd-0', namespace: 'db' },
    spec: { containers: [{ name: 'etcd', command: ['etcd', `--listen-client-urls=http://127.0.0.1:${here}`] }] },
    status: { phase: 'Running' },
  };
  const select = 'echo staging >"$HOME/current"';
  return {
    ...Object.fromEntries(LOCAL.map((name) => [name, RUN_NEXT])),
    ...Object.fromEntries(AWAY.map((name) => [name, `export SIDE=staging\n${RUN_NEXT}`])),
    gcloud: `[ $1 = container ] && { ${select}; exit; }\n${RUN_NEXT}`,
    oc: `[ $1 = login ] && { ${select}; exit; }\nexec kubectl "$@"`,
    kubectx: `[ "$1" = here ] && echo here >"$HOME/current" || ${select}`,
    etcdctl: `[ "$SIDE" = staging ] && set -- "\${@//:${here}/:${staging}}" &&
        [ "$ETCDCTL_ENDPOINTS" ] && ETCDCTL_ENDPOINTS=127.0.0.1:${staging}
      ETCDCTL_API=3 exec ${shellQuote(go)} "$@" get cluster --print-value-only`,
    kubectl: `context=$(<"$HOME/current"); [[ $* =~ --context[=\\ ]([a-z]+) ]] && context=\${BASH_REMATCH[1]}
      case " $* " in
        *' use-context '*|*' ctx '*) exec kubectx "\${@: -1}" ;;
        *' run '*|*' debug '*) export SIDE=staging ;;
        *' exec '*) export SIDE=\${SIDE:-$context} ;;
        *' current-context '*) exec echo $context ;;
        *' port-forward '*) [ $context = here ] && port=${here} || port=${staging}
          echo "Forwarding from 127.0.0.1:$port -> ${here}"; exec sleep 150 ;;
        *) exec echo '${JSON.stringify({ ...pod, items: [pod] })}' ;;
      esac\n${RUN_NEXT}`,
  };
}

describeNewestEtcd('aliases with wrappers beside two clusters', (release) => {
  const bin = temporaryFolder('wrappers-');
  const clusters: EtcdCluster[] = [];

  beforeAll(async () => {
    for (const name of ['here', 'staging']) {
      const cluster = await startCluster({ release });
      clusters.push(cluster);
      const argv = [release.etcdctl, `--endpoints=${cluster.endpoints[0]}`, 'put', 'cluster', name] as const;
      expect(await run({ argv, env: { ...PATIENT_ENV, ETCDCTL_API: '3' } })).toMatchObject({ exitCode: 0 });
    }
    const ports = clusters.map(({ endpoints }) => endpoints[0]!.split(':')[1]!);
    for (const [name, text] of Object.entries(standIns(release.etcdctl, ports)))
      writeFileSync(join(bin, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  });
  afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

  it.each(wrapperForms)('the alias $form never turns silently into another cluster', async ({ form, outcome }) => {
    const home = join(temporaryFolder('home-'), 'user');
    mkdirSync(home);
    const env = { ...PATIENT_ENV, HOME: home, PATH: `${bin}:${process.env.PATH}` };
    const start = async (...argv: [string, ...string[]]) => {
      writeFileSync(join(home, 'current'), 'here');
      const { exitCode, stdout, stderr } = await run({ argv, env, cwd: bin });
      return { code: exitCode, out: stdout.toString().trim(), err: stderr.toString() };
    };
    const body = bodyOf(form, clusters[0]!.endpoints[0]!);
    const meant = await start('bash', '-c', body);
    expect(meant).toMatchObject({ out: outcome === 'local' ? 'here' : 'staging' });

    const added = await start(subject('etcdctl'), 'context', 'add', 'c', `alias e='${body}'`);
    if (outcome === 'refused') return expect(added).toMatchObject({ code: 128 });
    const reached = await start(subject('etcdctl'), '--context=c', 'get', 'cluster', '--print-value-only');
    expect([added.code, reached.out], added.err + reached.err).toEqual([0, meant.out]);
  });
});
