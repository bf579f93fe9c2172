# the README's transcripts, as they are printed, in a network with only loopback (as root)
need_root
need curl ip:iproute2 tmux unshare:util-linux
build_programs
step "the README's transcripts run as they are printed"
PATH=$target/debug:$PATH unshare --net tests/readme.sh
