/** The ways in which operators wrap etcdctl, and what `context add` owes a script that gives it such an alias. */

/**
 * - `local`: the alias stays on this machine, and is stored without a warning.
 * - `followed`: the alias names a cluster of kubectl, and the context reaches that cluster.
 */
export type Outcome = 'local' | 'followed' | 'refused';

/** Nothing connects to this host, or looks it up. */
const FAR = 'staging.invalid';
const POD = 'kubectl -n db exec etcd-0 --';

/** In each form, `CALL` stands for etcdctl with a loopback endpoint, and `ENDPOINT` for that endpoint. */
const FORMS: Record<Outcome, readonly string[]> = {
  local: [
    'sudo CALL',
    'sudo -iu etcd env ETCDCTL_API=3 CALL',
    'export ETCDCTL_API=3; CALL',
    'sudo -E bash -c "exec CALL"',
  ],
  followed: [
    'kubectl --context staging -n db exec etcd-0 -- CALL',
    'kubectl --context staging -n db exec etcd-0 -- sh -c "CALL"',
  ],
  refused: [
    `ssh admin@${FAR} CALL`,
    `ssh -t -i key -p 2222 -o BatchMode=yes ${FAR} sudo CALL`,
    `ssh -J bastion ssh://core@${FAR}:22 "sudo CALL"`,
    `sudo -u ops ssh ${FAR} docker exec etcd CALL`,
    `sshpass -p secret ssh root@${FAR} CALL`,
    `ssh ${FAR} sudo ${POD} CALL`,
    `ssh ${FAR} -i key -C "sudo CALL"`,
    `ssh localhost ssh ${FAR} CALL`,
    `gcloud compute ssh ${FAR} --command "CALL"`,
    `docker -H ssh://admin@${FAR} exec etcd CALL`,
    `sudo docker --host=tcp://${FAR}:2376 exec etcd CALL`,
    `DOCKER_HOST=tcp://${FAR}:2376 docker compose exec etcd CALL`,
    `export DOCKER_HOST=ssh://${FAR}; docker-compose exec etcd CALL`,
    `podman --url ssh://core@${FAR}/run/podman/podman.sock exec etcd CALL`,
    'kubectl run client --rm -it --image=etcd -- CALL',
    'kubectl -n db debug etcd-0 --image=etcd -- CALL',
    'oc debug node/master-0 -- chroot /host CALL',
    'microk8s kubectl run client --image=etcd -- CALL',
    `kubectl exec toolbox -- ssh ${FAR} CALL`,
    `kubectx "$CLUSTER" && ${POD} CALL`,
    `kubectx staging && ${POD} CALL`,
    `kubectl config use-context staging >/dev/null; ${POD} sh -c "CALL"`,
    `kubectl ctx staging && ${POD} CALL`,
    'docker exec -it etcd CALL',
    'docker container exec -it etcd CALL',
    'docker exec etcd /bin/sh -c "export ETCDCTL_API=3 && CALL"',
    'docker compose exec etcd CALL',
    'docker-compose exec -T etcd CALL',
    'docker run --rm --network container:etcd image CALL',
    'docker -H unix:///run/docker.sock exec etcd CALL',
    'docker --context staging exec etcd CALL',
    'sudo podman exec etcd sh -c "CALL"',
    'nerdctl -n k8s.io exec etcd CALL',
    'sudo crictl exec -it 4f1c CALL',
    'sudo ctr -n k8s.io task exec --exec-id 1 etcd CALL',
    'sudo lxc exec etcd -- CALL',
    'timeout 60 sudo -u root incus exec etcd -- CALL',
    'su -c "machinectl shell etcd CALL"',
    'sudo nsenter -t 1711 -n CALL',
    'sudo ip netns exec db CALL',
    'vagrant ssh master -c "CALL"',
    'minikube ssh -- sudo CALL',
    'multipass exec master -- CALL',
    'juju exec --unit etcd/0 "CALL"',
    'ansible etcd -a "CALL"',
    'ssh -p 2222 vagrant@127.0.0.1 CALL',
    'ssh $NODE CALL',
    'ssh $OPTIONS $ADDRESS "sudo CALL"',
    'ssh -o "StrictHostKeyChecking no" "$NAME"-master "sudo CALL"',
    'k3s kubectl -n db exec etcd-0 -- CALL',
    'bash ./in-staging.sh CALL',
    'export ETCDCTL_ENDPOINTS=ENDPOINT; lxc exec etcd -- etcdctl',
    `aws-vault exec staging -- ${POD} CALL`,
    `gcloud container clusters get-credentials staging && ${POD} CALL`,
    `oc login -u admin && ${POD} CALL`,
    `kubectx - && ${POD} CALL`,
    `test -d /missing || kubectx staging; ${POD} CALL`,
  ],
};

export const wrapperForms = Object.entries(FORMS).flatMap(([outcome, forms]) =>
  forms.map((form) => ({ form, outcome: outcome as Outcome })),
);

/** Returns the body of an alias. It contains no single quote. */
export const bodyOf = (form: string, endpoint: string): string =>
  form.replace('CALL', 'etcdctl --endpoints=ENDPOINT').replace(/\bENDPOINT\b/, endpoint);
