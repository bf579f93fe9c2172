# shellcheck shell=sh
# The package ppp has a modem program that is also named `chat`. It is in /usr/sbin, which comes before /usr/bin in
# root's PATH. This alias makes root's login shells run our /usr/bin/chat instead.
if [ "$(id -u)" = 0 ] && [ -x /usr/sbin/chat ] && [ -x /usr/bin/chat ]; then
  alias chat=/usr/bin/chat
fi
