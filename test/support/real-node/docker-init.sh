#!/usr/bin/env bash
# Runs in a booted node: starts Docker, and builds the image etcd:1 from the programs in /opt/etcd.
. "$(dirname "$0")/common.sh"
[[ $(hostname) == "$NAME" && -d /opt/real-node ]] || fail 'docker-init.sh runs only in a node'

# Debian's package has left this user, which a host with Docker does not have.
userdel etcd
systemctl start docker
folder=$(mktemp -d -p /var/tmp)
copy_programs "$folder" /opt/etcd/etcd*
tar -C "$folder" -c . | docker import --change 'ENV PATH=/usr/local/bin' - etcd:1 >/dev/null
rm -r "$folder"
