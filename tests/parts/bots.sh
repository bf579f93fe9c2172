# Errbot, slack-machine, slack-mcp-server and Ansible, in a network with only loopback (as root)
prepare haproxy ip:iproute2 openssl
python_packages bots/errbot errbot==6.2.1 errbot-backend-slackv3==0.3.2
python_packages bots/slack-machine slack-machine==0.40.1
python_packages bots/ansible ansible==12.3.0
npm install --prefix "$target/bots" --no-audit --no-fund --loglevel=error slack-mcp-server@1.3.0
step "programs that were written for Slack"
offline_story bots
