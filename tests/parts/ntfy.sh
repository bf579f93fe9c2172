# notifications and pages from Alertmanager to a real ntfy server: $CHAT_NTFY, or one that micromamba downloads
need curl prometheus-alertmanager
if [ -z "${CHAT_NTFY:-}" ]; then
  conda_packages ntfy ntfy
  export CHAT_NTFY=$target/ntfy/bin/ntfy
fi
step "a real ntfy server takes notifications"
ignored_tests real_ntfy
