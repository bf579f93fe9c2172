# the stories that `quick` leaves out, and the tests with real proxies, Pebble and Alertmanager (as root)
need_root
prepare "${e2e_programs[@]}"
step "the bridge behind nginx, HAProxy and Caddy, fed by Alertmanager, with certificates from Pebble, and for paramiko"
ignored_tests --skip nats --skip real_ntfy
# Slack's library, for the manual's bot.
python_packages python slack_bolt==1.31.2 slack_sdk==3.53.0
step "all other stories"
stories --project waiting --project main
