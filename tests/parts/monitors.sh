# the manual's recipes for Icinga, Netdata and Zabbix, with the packages of Debian 12, in a network with only loopback, and a storm of alerts (as root)
need_root
need curl ip:iproute2 jq nc:netcat-openbsd unshare:util-linux
debian_packages monitors icinga2-bin icinga2-common netdata-core netdata-plugins-bash zabbix-server-pgsql
prepare "${story_programs[@]}"
step "monitors open and resolve pages"
# The monitors end with the namespace of their processes.
unshare --net --pid --fork --kill-child --mount-proc tests/monitors/run.sh "$target/debug" "$target/monitors"
step "a storm of alerts during a partition"
stories --project storm
