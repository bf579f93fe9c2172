# Finds the programs that the tests need, and installs the missing ones where it can.

# A requirement is PROGRAM, or PROGRAM:PACKAGE if Debian's package has another name.
rust_programs=(curl ip:iproute2 kill:procps oathtool openssl ssh:openssh-client time-zones:tzdata)
story_programs=(browser:chromium-headless-shell nc:netcat-openbsd ssh:openssh-client telnet tmux)
server_programs=(caddy haproxy nginx:nginx-light paramiko:python3-paramiko pebble prometheus-alertmanager)
e2e_programs=("${rust_programs[@]}" "${story_programs[@]}" "${server_programs[@]}" chromium DejaVu:fonts-dejavu-core
  Emoji:fonts-noto-color-emoji certutil:libnss3-tools faketime irssi jq nft:nftables promtool:prometheus sqlite3
  supybot:limnoria venv:python3-venv weechat:weechat-curses)
browser_programs=(DejaVu:fonts-dejavu-core Emoji:fonts-noto-color-emoji firefox-esr WebKitWebDriver:webkit2gtk-driver Xvfb:xvfb)
fault_programs=(eatmydata faketime ip:iproute2 jq mkfs.ext4:e2fsprogs nats-server nft:nftables unshare:util-linux)
drill_programs=("${e2e_programs[@]}" "${fault_programs[@]}" dnsmasq:dnsmasq-base)

# Only root has the servers on the path.
PATH=$PATH:/usr/sbin:/sbin

is_installed() {
  case $1 in
    browser) is_installed chromium || type -P chromium-headless-shell ;;
    chromium) [ -n "${CHAT_CHROMIUM:-}" ] || command -v chromium chromium-browser google-chrome ;;
    DejaVu | Emoji) fc-list | grep "$1" ;;
    paramiko) /usr/bin/python3 -c 'import paramiko' ;;
    time-zones) [ -e /usr/share/zoneinfo/Europe/Berlin ] ;;
    venv) /usr/bin/python3 -c 'import ensurepip' ;;
    *) type -P "$1" ;;
  esac &>/dev/null
}

can_install() { [ "$(id -u)" = 0 ] && is_installed apt-get; }

# need REQUIREMENT...
need() {
  local requirement programs=() packages=()
  for requirement in $(printf '%s\n' "$@" | sort --unique); do
    is_installed "${requirement%%:*}" || { programs+=("${requirement%%:*}"); packages+=("${requirement#*:}"); }
  done
  [ ${#packages[@]} -gt 0 ] || return 0
  can_install || fail "the tests need: ${programs[*]}"$'\n'"On Debian, run as root: apt install ${packages[*]}"
  step "installing ${packages[*]}"
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
}

need_root() { [ "$(id -u)" = 0 ] || fail "this part needs root, to create network namespaces and disks"; }

npm_packages() {
  { is_installed node && is_installed npm; } || fail "the tests need Node.js 26 or later, with npm"
  ! grep -q '"resolved"' web/package-lock.json || fail "web/package-lock.json has download addresses; run npm install in web/"
  # .installed-lock.json tells from which lock file the packages were installed.
  ! cmp -s web/package-lock.json web/node_modules/.installed-lock.json || return 0
  step "npm ci"
  npm --prefix web ci --no-audit --no-fund --loglevel=error
  cp web/package-lock.json web/node_modules/.installed-lock.json
}

# python_packages NAME PACKAGE...: installs packages of PyPI into target/NAME
python_packages() {
  need venv:python3-venv
  [ -x "$target/$1/bin/pip" ] || /usr/bin/python3 -m venv "$target/$1"
  "$target/$1/bin/pip" install --quiet --disable-pip-version-check --no-compile "${@:2}"
}

# conda_packages NAME PACKAGE...: installs packages of conda-forge into target/NAME, and puts their programs on the path
conda_packages() {
  is_installed micromamba || fail "install micromamba, which downloads $1"
  [ -d "$target/$1/bin" ] || micromamba create --yes --quiet --prefix "$target/$1" --channel conda-forge "${@:2}"
  PATH=$target/$1/bin:$PATH
}

# debian_packages NAME PACKAGE...: unpacks them and their missing dependencies into target/NAME, so that no service starts
debian_packages() {
  [ ! -d "$target/$1" ] || return 0
  can_install || fail "this part needs root on Debian, to download ${*:2}"
  local downloads=$target/$1-downloads file
  step "downloading ${*:2}"
  mkdir -p "$downloads/partial"
  apt-get update -qq
  apt-get install -qq --download-only --reinstall --no-install-recommends -o Dir::Cache::archives="$downloads" "${@:2}"
  for file in "$downloads"/*.deb; do dpkg --extract "$file" "$downloads/unpacked"; done
  mv "$downloads/unpacked" "$target/$1"
  rm -r "$downloads"
}

install_cargo_deny() {
  local version=0.19.0
  if is_installed micromamba; then
    conda_packages cargo-deny-$version cargo-deny=$version
  elif ! is_installed cargo-deny; then
    step "installing cargo-deny"
    cargo install --debug --locked --quiet cargo-deny@$version
  fi
}

# Builds the `chat` of the previous version, unless CHAT_PREVIOUS names it already.
previous_program() {
  [ -z "${CHAT_PREVIOUS:-}" ] || return 0
  local version=0.7.0 commit=9c48b49
  local folder=$target/previous/$version
  step "building version $version"
  mkdir -p "$folder"
  git archive "$commit" | tar --extract --directory "$folder"
  (cd "$folder" && CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false cargo build --locked --quiet --bin chat --target-dir target)
  export CHAT_PREVIOUS=$folder/target/debug/chat
}
