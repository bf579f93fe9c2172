# slack-export-viewer opens `chat export --all`, and ten times the messages need little more memory (as root)
prepare ip:iproute2 time
python_packages python slack-export-viewer==3.5.0
offline_story export
