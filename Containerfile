# A whole chat in one container: a node and the page for browsers. ./package makes its files:
#
#   ./package image
#   buildah build --tag chat --file Containerfile target/package
#   podman run --detach --name chat --volume chat:/data --publish 443:8080 \
#     --env CHAT_TEAM=Acme --env CHAT_HTTPS=chat.example.org chat
#   podman exec chat chat invitation create --owner      # the owner's link; `podman logs chat` has one too
#
# Without the variables, and with --publish 8080:8080, it is an open trial over http.
# Terminals use the page's address: chat-tui https://chat.example.org

FROM scratch

COPY image/ /
COPY --chown=999:999 volume/ /

USER 999:999
# Messages, the secret and what the programs remember.
VOLUME /data
ENV PATH=/usr/bin XDG_DATA_HOME=/data XDG_STATE_HOME=/data/state SQLITE_TMPDIR=/data

EXPOSE 8080
ENTRYPOINT ["/usr/bin/chat"]
CMD ["up", "--ports", "9001", "--web", "0.0.0.0:8080"]
