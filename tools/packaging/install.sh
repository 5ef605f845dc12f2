#!/bin/sh
# Installs a release of shoal. tools/packaging/sign-release fills in the address, the version and the key.
# The braces make the shell read the whole script first, so a truncated download runs nothing.
{
set -eu
url='@URL@'
release='@VERSION@'
public_key='@PUBLIC_KEY@'

usage() {
  cat <<END
usage: install.sh [OPTION...]                  installs the package of shoal on this machine
       install.sh [OPTION...] join MEMBER ...  then runs \`shoal join\` with these arguments
       install.sh [OPTION...] download         only saves the packages of all architectures here

It checks the signature of the release and the checksum of the package before it changes anything.
It never changes the version of a node; give the downloaded packages to \`shoal upgrade apply\`.
\`shoal init\` on any node prints the arguments of join. Other users of the machine can see the value
of --token, so prefer --token-file FILE, or the variable SHOAL_TOKEN.

  --url URL          a mirror, or a later release with the same key (default: $url)
  --timeout SECONDS  how long the server may be silent (default: 30)
END
}

say() { printf 'install.sh: %s\n' "$*" >&2; }
fail() { say "$@"; exit 1; }
refuse() { fail "$*. Nothing was changed"; }
bad_usage() { say "$*; see install.sh --help"; exit 2; }
has() { command -v "$1" >/dev/null; }

check_machine() {
  systems='use a system such as Debian 12 or Ubuntu 22.04, or a later one'
  if ! has apt-get || ! dpkg-query -W dpkg >/dev/null 2>&1; then
    refuse "the distribution of this machine lacks dpkg or apt-get; $systems"
  fi
  architecture=$(dpkg --print-architecture)
  glibc=$(getconf GNU_LIBC_VERSION 2>/dev/null) || refuse "this machine has no glibc; $systems"
  dpkg --compare-versions "${glibc#* }" ge 2.34 ||
    refuse "this machine has $glibc, but the package needs 2.34; $systems"
  [ "$(id -u)" = 0 ] || refuse "the installation needs root; run this with sudo"
  [ "$action" = join ] || return 0
  case $(timeout 30 systemctl is-system-running 2>/dev/null) in
    '' | offline) refuse "a node needs systemd; boot the machine with it" ;;
  esac
}

# fetch NAME SECONDS_MAX MIB_MAX saves a file of the release in $work.
fetch() {
  from=${url%/}/$1 to=$work/$1
  (
    ulimit -f $(($3 * 2048))
    set -- timeout --foreground "$2"
    if has curl; then
      "$@" curl -fsSL --connect-timeout "$silence_s" -Y 1 -y "$silence_s" -o "$to" -- "$from"
    elif has wget; then
      "$@" wget -nv --tries 1 --timeout "$silence_s" -O "$to" -- "$from"
    else
      "$@" /usr/lib/apt/apt-helper -qq -o Acquire::Retries=0 -o APT::Sandbox::User=root \
        -o Acquire::http::Timeout="$silence_s" download-file "$from" "$to"
    fi
  ) || refuse "cannot download $from; check the address and the network"
}

fetch_checksums() {
  # Each machine that can use HTTPS has openssl, because ca-certificates depends on it.
  has openssl || refuse "the signature cannot be checked; run \`apt-get install openssl\`"
  fetch SHA256SUMS $((4 * silence_s)) 1
  fetch SHA256SUMS.sig $((4 * silence_s)) 1
  printf '%s\n' '-----BEGIN PUBLIC KEY-----' "$public_key" '-----END PUBLIC KEY-----' >"$work/key"
  openssl pkeyutl -verify -pubin -inkey "$work/key" -rawin -in "$work/SHA256SUMS" \
    -sigfile "$work/SHA256SUMS.sig" >/dev/null ||
    refuse "the signature of $url/SHA256SUMS is wrong: the file is damaged, or has another" \
      "publisher. Try again, and tell the publisher if it stays so"
  architectures=$(sed -n 's/.*  shoal_\([a-z0-9]*\)\.deb$/\1/p' "$work/SHA256SUMS" | xargs)
}

fetch_package() {
  name=shoal_$1.deb
  grep -q "  $name\$" "$work/SHA256SUMS" ||
    refuse "the release has no package for the architecture $1; use a system for: $architectures"
  say "downloading $name"
  fetch "$name" 3600 1024
  sum=$(cd "$work" && sha256sum "$name")
  grep -Fqx "$sum" "$work/SHA256SUMS" ||
    refuse "the checksum of $url/$name is wrong: the file is damaged or was changed." \
      "Try again, and tell the publisher if it stays so"
  # An older release has a valid signature too, so a mirror could pass it off as this one.
  version=$(dpkg-deb --field "$work/$name" Version)
  dpkg --compare-versions "$version" ge "$release" ||
    refuse "$url has shoal $version, which is older than this script's $release. If you want that" \
      "version, use its own install.sh"
}

install_package() {
  present=$(dpkg-query -W -f '${db:Status-Status} ${Version}' shoal 2>/dev/null || true)
  case $present in
    "installed $version") say "shoal $version is installed already"; return ;;
    installed*)
      if [ -e /var/lib/shoal-setup/member ] || systemctl is-active -q shoal 2>/dev/null; then
        refuse "this machine is a node with shoal ${present#* }. To give its cluster $version, run" \
          "\`install.sh download\`, and then \`shoal upgrade apply shoal_*.deb\`"
      fi ;;
  esac
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  chmod 755 "$work" # apt reads the package as the user _apt
  timeout --foreground 120 apt-get update -qq || say "warning: apt cannot update its lists"
  apt-get install -q -y --no-install-recommends --no-remove -o DPkg::Lock::Timeout=600 "$1" >&2 ||
    fail "apt cannot install the package; correct what it reports, and repeat the command"
  say "shoal $version is installed"
}

action=install silence_s=30 token=${SHOAL_TOKEN:-}
unset SHOAL_TOKEN
while [ $# -gt 0 ]; do
  case $1:${2:-} in
    -h:* | --help:* | join:--help) usage; exit ;;
    --url:?*) url=$2; shift ;;
    --timeout:*[!0-9]* | --timeout:0* | --timeout:) bad_usage "--timeout needs a number of seconds" ;;
    --timeout:*) silence_s=$2; shift ;;
    download:*) action=download ;;
    join:[!-]*) action='join'; shift; break ;;
    join:* | --token* | shoal-join-*) bad_usage "to join, write: join MEMBER --token-file FILE" ;;
    *) bad_usage "the argument $1 is unknown, or lacks its value" ;;
  esac
  shift
done

# Takes the token out of the arguments of join, so that it appears on no further command line.
option=
for word; do
  shift
  word=$option$word option=
  case $word in
    --token | --token-file) option=$word= ;;
    --token=*) token=${word#*=} ;;
    --token-file=*) token=$(cat -- "${word#*=}") || bad_usage "cannot read the token" ;;
    *) set -- "$@" "$word" ;;
  esac
done
case $action:$token in
  join:shoal-join-* | install: | download:*) ;;
  *) bad_usage "joining needs \`join MEMBER\` and a token that begins with shoal-join-" ;;
esac

case $public_key in
  @*) refuse "this copy belongs to no release; use the one that tools/packaging/sign-release writes" ;;
esac
[ "$action" = download ] || check_machine
has dpkg-deb || refuse "the packages cannot be checked without dpkg; download them on a node"
umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
fetch_checksums
if [ "$action" = download ]; then
  for architecture in $architectures; do fetch_package "$architecture"; done
  mv -f "$work"/shoal_*.deb .
  say "the packages of shoal $version are checked, and saved in $PWD"
  exit
fi
fetch_package "$architecture"
install_package "$work/shoal_$architecture.deb" </dev/null
[ "$action" != join ] || printf '%s\n' "$token" | shoal join "$@" --token-file=-
exit
}
