# The container image, for Docker, Podman and Kubernetes. docs/CONTAINERS.md says how to run it.
#
#   ./package image
#   docker build --tag chat --file Containerfile target/package

FROM scratch

COPY image/ /
COPY --chown=999:999 volume/ /

USER 999:999
# The programs write only here, so the root can be read-only. Any user may create folders in it.
VOLUME /data
ENV PATH=/usr/bin XDG_DATA_HOME=/data XDG_STATE_HOME=/data/state XDG_CONFIG_HOME=/data/config TMPDIR=/data SQLITE_TMPDIR=/data

EXPOSE 8080
ENTRYPOINT ["/usr/bin/chat"]
CMD ["up", "--ports", "9001", "--web", "0.0.0.0:8080"]
