# Definitions that the scripts of this folder share.
set -euo pipefail

NAME=control-plane-1
# The address is on the loopback device of the node's own network. kubeadm refuses 127.0.0.0/8.
ADDRESS=192.0.2.10
# These capabilities act on the whole machine, so no process of the node has them.
DROPPED=-sys_module,-sys_time,-sys_rawio,-syslog,-audit_control,-audit_read,-mac_admin,-mac_override,-wake_alarm

fail() {
  echo "$*" >&2
  exit 1
}

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
  local last=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < last)) || return 1
    sleep 0.3
  done
}

has_only_cgroup_v2() {
  [[ $(stat -fc %T /sys/fs/cgroup) == cgroup2fs ]]
}

# cgroups_of PID: prints the folders of the process's cgroups, one for each mounted hierarchy of cgroup v1 or v2.
cgroups_of() {
  local controllers path mounted_at
  while IFS=: read -r _ controllers path; do
    if [[ -z $controllers ]]; then
      mounted_at=$(findmnt -nf -t cgroup2 -o TARGET || true)
    else
      mounted_at=$(findmnt -nf -t cgroup -O "$controllers" -o TARGET || true)
    fi
    [[ -z $mounted_at ]] || echo "$mounted_at${path%/}"
  done <"/proc/$1/cgroup"
}

# join_cgroups FOLDER...: moves the calling shell into these cgroups.
join_cgroups() {
  local group
  for group; do echo "$BASHPID" >"$group/cgroup.procs"; done
}

# copy_programs FOLDER PROGRAM...: makes the folder the root of an image with these programs and their libraries.
copy_programs() {
  local folder=$1
  shift
  chmod 755 "$folder"
  mkdir -p "$folder/usr/local/bin"
  mkdir -m 1777 "$folder/tmp"
  cp -L "$@" "$folder/usr/local/bin/"
  # sleep brings in the loader, which some programs need although ldd calls them static.
  { ldd "$@" /usr/bin/sleep 2>/dev/null || true; } |
    awk '/^\t/ { for (i = 1; i <= NF; i++) if ($i ~ /^\//) print $i }' | sort -u | xargs -r cp -L --parents -t "$folder"
}
