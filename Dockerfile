# npm run release -- linux-x64 && docker build --tag etcdctl .
FROM scratch AS folders
WORKDIR /folders/tmp

FROM scratch
# Large reads and snapshots from stdin use temporary files. WORKDIR alone would create /tmp too, but Docker's classic
# builder would give it to root.
COPY --from=folders --chown=65532:65532 /folders/ /
# The archive has the executable with its licenses. It needs no other file.
ADD release/etcdctl-*-linux-x64.tar.xz /opt/etcdctl/
ENV PATH=/opt/etcdctl
USER 65532:65532
WORKDIR /tmp
ENTRYPOINT ["/opt/etcdctl/etcdctl"]
