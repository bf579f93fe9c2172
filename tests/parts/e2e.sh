# all stories in Chromium, terminals and IRC clients (as root)
need_root
prepare "${e2e_programs[@]}"
# Slack's library, for the manual's bot.
python_packages python slack_bolt==1.31.3 slack_sdk==3.53.1
step "all stories"
stories --project quick --project waiting --project main
