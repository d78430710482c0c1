# npm run release -- linux-x64 && docker build --tag etcdctl .
FROM scratch
# The archive has the executable with its licenses. It needs no other file.
ADD release/etcdctl-*-linux-x64.tar.xz /opt/etcdctl/
ENV PATH=/opt/etcdctl
USER 65532:65532
# Creates /tmp for this user: large reads and snapshots from stdin use temporary files.
WORKDIR /tmp
ENTRYPOINT ["/opt/etcdctl/etcdctl"]
