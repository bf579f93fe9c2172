# the container image, with the Compose file and the manifest for Kubernetes (as root)
need_root
need buildah curl dnsmasq:dnsmasq-base ip:iproute2 jq nc:netcat-openbsd ps:procps unshare:util-linux yq
command -v docker-compose >/dev/null || conda_packages docker-compose docker-compose
python_packages python kubernetes-validate==1.37.0
[ -d target/package/image ] || ./package image
step "the container image, and the Compose file"
tests/package/container.sh
step "the manifest for Kubernetes"
"$target/python/bin/kubernetes-validate" --strict packaging/kubernetes.yaml
unshare --net --mount tests/package/kubernetes.sh
