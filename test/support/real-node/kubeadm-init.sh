#!/usr/bin/env bash
# Runs in a booted node: builds the images from the programs in /opt/kubernetes and /opt/etcd, and runs kubeadm init.
. "$(dirname "$0")/common.sh"
[[ $(hostname) == "$NAME" && -d /opt/real-node ]] || fail 'kubeadm-init.sh runs only in a node'

# The programs of Kubernetes 1.16 would look for a cloud's metadata service.
export AWS_EC2_METADATA_DISABLED=true
# kubeadm may be one release ahead of the cluster.
version=$(kubelet --version | grep -Eo 'v1\.[0-9]+\.[0-9]+')
etcd_tag=$(/opt/etcd/etcd --version | sed -n 's/^etcd Version: //p')-0

is_1_16() { [[ $version == v1.16.* ]]; }

# image NAME:TAG CONFIG PROGRAM...: imports an image with these programs and their libraries. Like kubeadm's own
# images, it has no shell.
image() {
  local name=$1 config=$2 folder
  shift 2
  folder=$(mktemp -d -p /var/tmp)
  copy_programs "$folder" "$@"
  make-image "localhost/$name" "$folder" "$config"
  rm -r "$folder"
}

import_images() {
  local part
  image "pause:$(is_1_16 && echo 3.1 || echo 3.10)" '{"Entrypoint":["sleep","infinity"]}' /usr/bin/sleep
  image cat:1 '{}' /usr/bin/cat /usr/bin/sleep
  # etcdctl 3.3 uses the v2 API by default.
  image "etcd:$etcd_tag" '{"Env":["PATH=/usr/local/bin","ETCDCTL_API=3"]}' /opt/etcd/etcd*
  for part in apiserver controller-manager scheduler; do
    image "kube-$part:$version" '{"Env":["PATH=/usr/local/bin","AWS_EC2_METADATA_DISABLED=true"]}' "/opt/kubernetes/kube-$part"
  done
}

configuration() {
  if is_1_16; then kubeadm_configuration_of_1_16; else kubeadm_configuration; fi
  cat <<END
failSwapOn: false
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
makeIPTablesUtilChains: false
imageGCHighThresholdPercent: 100 # An image that was collected could not be pulled again.
evictionHard: {nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.available: 0%}
END
}

cluster_settings() {
  cat <<END
kind: ClusterConfiguration
kubernetesVersion: $version # Without a version, kubeadm would look one up on the internet.
imageRepository: localhost
networking: {serviceSubnet: 192.0.2.128/25}
etcd: {local: {imageTag: $etcd_tag}}
END
}

kubeadm_configuration_of_1_16() {
  cat <<END
apiVersion: kubeadm.k8s.io/v1beta2
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $ADDRESS}
nodeRegistration:
  name: $NAME
  kubeletExtraArgs: {node-ip: $ADDRESS, network-plugin: '', minimum-container-ttl-duration: 10s}
---
apiVersion: kubeadm.k8s.io/v1beta2
$(cluster_settings)
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
END
}

kubeadm_configuration() {
  cat <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $ADDRESS}
nodeRegistration:
  name: $NAME
  imagePullPolicy: Never
  kubeletExtraArgs:
  - {name: node-ip, value: $ADDRESS}
  # The garbage collection counts a container that is being started as dead, and would remove the previous container
  # with its log and status. What doctor can say about a restart would then depend on chance.
  - {name: minimum-container-ttl-duration, value: 10s}
skipPhases: [preflight, etcd, addon, show-join-command]
timeouts: {controlPlaneComponentHealthCheck: 5m, kubeletHealthCheck: 5m, kubernetesAPICall: 3m}
---
apiVersion: kubeadm.k8s.io/v1beta4
$(cluster_settings)
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: systemd
failCgroupV1: false
END
}

# Today's kubeadm writes a flag and probes that etcd 3.3 does not know. The kubeadm of 3.3's time wrote neither.
write_etcd_manifest() {
  kubeadm init phase etcd local --config /root/kubeadm.yaml
  [[ $etcd_tag == 3.3.* ]] || return 0
  sed -Ei '/watch-progress-notify-interval/d; s#path: /(livez|readyz)#path: /health#' /etc/kubernetes/manifests/etcd.yaml
}

# Debian's package has left this user, which a kubeadm node does not have.
userdel etcd
systemctl start "$(is_1_16 && echo docker || echo containerd)"
import_images
configuration >/root/kubeadm.yaml
if is_1_16; then
  # The packaged kubeadm is 1.17. Without its new phase kubelet-finalize, it leaves a certificate in kubelet.conf as 1.16 does.
  kubeadm init --config /root/kubeadm.yaml --skip-phases preflight,addon,kubelet-finalize --skip-token-print
  # Otherwise this kubelet takes more than a minute to show its static pods.
  systemctl restart kubelet
else
  write_etcd_manifest
  kubeadm init --config /root/kubeadm.yaml
fi
install -D -m 600 /etc/kubernetes/admin.conf /root/.kube/config
within 300 kubectl -n kube-system wait --for=condition=Ready --timeout=5s pod/etcd-$NAME || fail "etcd's pod is not ready"
# No pod can be created before its namespace has this account.
within 300 kubectl -n kube-system get serviceaccount default || fail 'the default service account is missing'
