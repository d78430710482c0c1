#!/usr/bin/env bash
# boot.sh BASE RUN [SOURCE TARGET]...
# The first process in the node's namespaces. It mounts the node's file system and becomes the node's systemd.
. "$(dirname "$0")/common.sh"
[[ $$ == 1 ]] || fail 'boot.sh runs only in the namespaces that host.sh creates'

base=$1 run=$2 root=$2/root
shift 2

# The kubelet exits unless it finds or can set these values. It is shown plain files, so the kernel's settings stay.
KUBELET_SYSCTLS=(
  vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000
)

bind_read_only() {
  mount --bind "$1" "$2"
  mount -o remount,bind,ro "$2"
}

set_up_network() {
  hostname $NAME
  ip link set lo up
  ip address add $ADDRESS/32 dev lo
  # kubeadm wants a default route.
  ip route add default dev lo
}

mount_root() {
  mount -t overlay overlay -o "lowerdir=$base,upperdir=$run/upper,workdir=$run/work" "$root"
  # containerd's overlays cannot lie on an overlay, and etcd should write to a plain file system.
  mount --bind "$run/var" "$root/var"
  mount -t tmpfs -o mode=755 tmpfs "$root/run"
}

mount_from_host() {
  while (($# > 0)); do
    mkdir -p "$(dirname "$root$2")"
    if [[ -d $1 ]]; then mkdir -p "$root$2"; elif [[ ! -e $root$2 ]]; then : >"$root$2"; fi
    bind_read_only "$1" "$root$2"
    shift 2
  done
}

# The node gets no disks.
mount_devices() {
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  cp -a /dev/{null,zero,full,random,urandom,tty} "$root/dev/"
  mkdir "$root"/dev/{pts,shm}
  mount -t tmpfs tmpfs "$root/dev/shm"
  mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  # The kubelet insists on opening the kernel's log.
  ln -s null "$root/dev/kmsg"
}

# Everything that would configure the host's kernel is read-only.
mount_kernel_files() {
  local part setting file
  mount -t proc proc "$root/proc"
  for part in sys sysrq-trigger irq bus fs; do
    [[ ! -e $root/proc/$part ]] || bind_read_only "$root/proc/$part" "$root/proc/$part"
  done
  for setting in "${KUBELET_SYSCTLS[@]}"; do
    file=$run/sysctl-$(basename "${setting%=*}")
    echo "${setting#*=}" >"$file"
    [[ ! -e $root/proc/sys/${setting%=*} ]] || bind_read_only "$file" "$root/proc/sys/${setting%=*}"
  done
  mount -t sysfs -o ro sysfs "$root/sys"
}

# In a cgroup namespace, these mounts show only the node's own subtree.
mount_cgroups() {
  local target type options
  if has_only_cgroup_v2; then
    mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
    return
  fi
  mount -t tmpfs -o mode=755 tmpfs "$root/sys/fs/cgroup"
  findmnt -rn -t cgroup,cgroup2 -o TARGET,FSTYPE,FS-OPTIONS | grep '^/sys/fs/cgroup/' |
    while read -r target type options; do
      mkdir "$root$target"
      mount -t "$type" -o "$(sed 's/,release_agent=[^,]*//' <<<"$options")" "$type" "$root$target"
    done
  find /sys/fs/cgroup -maxdepth 1 -type l -exec cp -a {} "$root/sys/fs/cgroup/" \;
  mount -o remount,ro "$root/sys/fs/cgroup"
}

leave_host_root() {
  cd "$root"
  mkdir .old
  pivot_root . .old
  cd /
  PATH=/usr/sbin:/usr/bin
  umount -l /.old
  rmdir /.old
  # Mounts are shared as on a real node. The link to the host's mounts is cut by now.
  mount --make-rshared /
}

set_up_network
mount_root
mount_from_host "$@"
mount_devices
mount_kernel_files
mount_cgroups
leave_host_root
exec setpriv --bounding-set=$DROPPED env -i container=real-node /lib/systemd/systemd
