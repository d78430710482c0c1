#!/usr/bin/env bash
# The part of a real node that runs on the host.
#
#   host.sh check [KIND]                   prints why no such node can run here, or nothing
#   host.sh base                           builds the Debian base system unless the cache has it; needs the network
#   host.sh up KIND [SOURCE TARGET]...     boots a node, prints the process ID of its systemd, and removes the node when
#                                          stdin ends. Each SOURCE of the host is read-only at TARGET in the node.
here=$(dirname "$(readlink -f "$0")")
. "$here/common.sh"

cache=${TEST_DOWNLOADS:-${XDG_CACHE_HOME:-$HOME/.cache}/etcdctl-ci}/real-node
# The cache is found by this name, so change the name whenever you change the packages.
base=$cache/bookworm-libatomic
PACKAGES=systemd,systemd-sysv,dbus,containerd,runc,docker.io,etcd-server,etcd-client,iproute2,procps,jq,util-linux,sudo,strace,less,socat,libatomic1
NAMESPACES=(--pid --mount --net --uts --ipc --fork --kill-child)
# The kubelet needs these controllers. The tests of limits need cpu and memory.
CONTROLLERS=(cpu cpuset memory pids)
# With cgroup v2, the processes of the caller's cgroup are moved into a child with this name.
CALLERS=real-node-callers

# These units would change the host's kernel, or need a console or the network.
MASKED_UNITS=(
  console-getty.service getty.target timers.target modprobe@.service
  systemd-{sysctl,modules-load,binfmt,random-seed,pstore,remount-fs,timesyncd}.service systemd-journald-audit.socket
  proc-sys-fs-binfmt_misc.{auto,}mount sys-kernel-{debug,tracing,config}.mount sys-fs-fuse-connections.mount
  dev-hugepages.mount
)

parent_cgroups() {
  cgroups_of $$ | sed "s#/$CALLERS\$##"
}

obstacle() {
  local program group controller
  [[ $(id -u) == 0 ]] || { echo 'needs root' && return; }
  for program in unshare nsenter setpriv findmnt flock pgrep ip; do
    command -v $program >/dev/null || { echo "needs the program $program" && return; }
  done
  unshare "${NAMESPACES[@]}" --cgroup true 2>/dev/null || { echo 'needs the right to create namespaces' && return; }
  [[ ${1:-} != dockershim ]] || ! has_only_cgroup_v2 || { echo 'needs cgroup v1, as Kubernetes 1.16 does' && return; }
  grep -qw overlay /proc/filesystems || { echo 'needs overlayfs' && return; }
  for group in $(parent_cgroups); do
    [[ -w $group ]] || { echo "needs the right to create a cgroup in $group" && return; }
    has_only_cgroup_v2 || continue
    for controller in "${CONTROLLERS[@]}"; do
      grep -qw "$controller" "$group/cgroup.controllers" ||
        { echo "needs the cgroup controller $controller (systemd-run --scope -p Delegate=yes gives it)" && return; }
    done
  done
  [[ -d $base ]] || command -v mmdebstrap >/dev/null || echo 'needs mmdebstrap, to build the base system'
}

build_base() {
  [[ ! -d $base ]] || return 0
  rm -rf --one-file-system "$base.partial"
  # mmdebstrap starts no services, and its mounts stay in a namespace of their own.
  unshare --mount --pid --fork --mount-proc \
    mmdebstrap --quiet --mode=root --variant=apt --include=$PACKAGES bookworm "$base.partial" >&2
  mv "$base.partial" "$base"
}

# remove_node RUN: ends the node whose folder is RUN, and removes its cgroups and files.
remove_node() {
  local group
  for group in $(cat "$1/cgroups" 2>/dev/null); do
    [[ -d $group ]] || continue
    # The cgroups hold nothing but the node. cgroup v2 lists a process of another PID namespace as 0.
    find "$group" -name cgroup.procs -exec cat {} + 2>/dev/null | grep -vx 0 | xargs -r kill -9 2>/dev/null || true
    within 60 find "$group" -depth -type d -delete || fail "cannot remove the cgroup $group"
  done
  rm -rf --one-file-system "$1"
}

# This script locks the folder of its node. A folder without a lock was left by a script that got SIGKILL.
remove_abandoned_nodes() {
  local folder
  for folder in "$cache"/run.*; do
    if [[ -d $folder ]] && flock --nonblock "$folder" true; then remove_node "$folder"; fi
  done
}

# hide PATH: removes a file of the base system from the node, with overlayfs's mark for a deleted file.
hide() {
  mkdir -p "$(dirname "$run/upper/$1")"
  mknod "$run/upper/$1" c 0 0
}

write_files() {
  local kind=$1 upper=$run/upper unit file
  mkdir -p "$run"/{root,work} "$upper/etc/systemd/system"
  cp -a "$base/var" "$run/var"
  echo $NAME >"$upper/etc/hostname"
  printf '127.0.0.1 localhost\n%s %s\n' $ADDRESS $NAME >"$upper/etc/hosts"
  : >"$upper/etc/resolv.conf"
  tr -d - </proc/sys/kernel/random/uuid >"$upper/etc/machine-id"
  for unit in "${MASKED_UNITS[@]}"; do ln -s /dev/null "$upper/etc/systemd/system/$unit"; done
  for unit in multi-user.target.wants/{containerd,docker}.service sockets.target.wants/docker.socket; do
    hide "etc/systemd/system/$unit"
  done
  [[ $kind != systemd ]] || return 0

  [[ $kind != dockershim ]] || cp -r "$here/kubeadm-files/." "$upper"
  cp -r "$here/$kind-files/." "$upper"
  # These nodes have no etcd package.
  for file in $(cd "$base" && find etc usr/bin usr/lib/systemd -name 'etcd*' ! -type d); do hide "$file"; done
  rm -rf "$run/var/lib/etcd"
}

# enable_controllers CGROUP: cgroup v2 gives controllers only to the children of a cgroup that has no processes itself.
# The machine's root is exempt, but the root of a container is not.
enable_controllers() {
  local pid
  if [[ -e $1/cgroup.type ]]; then
    mkdir -p "$1/$CALLERS"
    for pid in $(<"$1/cgroup.procs"); do echo "$pid" >"$1/$CALLERS/cgroup.procs" || true; done
  fi
  sed -E 's/\w+/+&/g' "$1/cgroup.controllers" >"$1/cgroup.subtree_control"
}

# The node's cgroups lie below the caller's cgroups, whose limits therefore still apply.
create_cgroups() {
  local parent group file
  for parent in $(parent_cgroups); do
    # A process may be forked while the others are moved.
    if has_only_cgroup_v2; then
      within 10 enable_controllers "$parent" || fail "cannot enable the controllers of $parent"
    fi
    group=$parent/real-node.${run##*.}
    echo "$group" >>"$run/cgroups"
    mkdir "$group"
    # A new cpuset of cgroup v1 accepts no process until it has processors and memory.
    for file in cpuset.cpus cpuset.mems; do
      if [[ -e $group/tasks && -e $parent/$file ]]; then cat "$parent/$file" >"$group/$file"; fi
    done
  done
}

up() {
  local kind=$1 outer init
  shift
  umask 022
  build_base
  remove_abandoned_nodes
  run=$(mktemp -d "$cache/run.XXXXXX")
  exec 9<"$run"
  flock 9
  trap 'trap "" INT TERM PIPE; remove_node "$run"' EXIT
  trap 'exit 130' INT TERM PIPE
  # Releases the lock of the cache.
  exec 8<&-

  write_files "$kind"
  create_cgroups
  # Only the node's first process joins the node's cgroups. With cgroup v2, a process that stayed in the node's root
  # would keep systemd from enabling controllers.
  unshare "${NAMESPACES[@]}" bash -c '. "$1/common.sh"; join_cgroups $(<"$2/cgroups"); exec unshare --cgroup "${@:3}"' \
    - "$here" "$run" bash "$here/boot.sh" "$base" "$run" "$here" /opt/real-node "$@" </dev/null >"$run/boot.log" 2>&1 9<&- &
  outer=$!
  disown
  within 60 pgrep -P $outer -x systemd || fail "systemd did not start: $(cat "$run/boot.log")"
  init=$(pgrep -P $outer -x systemd)
  # Commands join the cgroups of systemd, which must have left the root by then.
  within 60 grep -q '/init\.scope$' "/proc/$init/cgroup" || fail "systemd did not start: $(cat "$run/boot.log")"
  echo "$init"
  # stdin also ends if the test's process is killed.
  while read -r _; do :; done
}

lock_cache() {
  mkdir -p "$cache"
  exec 8<"$cache"
  flock 8
}

case ${1:-} in
  check) obstacle "${@:2}" ;;
  base) lock_cache; build_base ;;
  up) lock_cache; up "${@:2}" ;;
  *) fail 'usage: host.sh check [KIND] | base | up systemd|kubeadm|dockershim|docker [SOURCE TARGET]...' ;;
esac
