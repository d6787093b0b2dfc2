#!/bin/sh
# Installs kcluster @VERSION@, after it has checked the release's signature. It can be repeated.
#   curl -fsSL URL/install.sh | sh                       the package where apt is, else the tarball in /usr/local
#   curl -fsSL URL/install.sh | sh -s -- --prefix DIR    the tarball in DIR, such as ~/.local
# scripts/release fills in the version, the address and the key.
set -eu
version='@VERSION@'
url='@URL@'
key='@KEY@'

fail() { # WHAT REMEDY
  printf 'error: %s\n  try: %s\n' "$1" "$2" >&2
  exit 1
}

download() { # NAME
  curl --fail --silent --show-error --location --output "$work/$1" "$url/$1" ||
    fail "cannot download $url/$1" 'check the network and your proxy, and run it again'
}

check_signature() {
  download SHA256SUMS
  download SHA256SUMS.asc
  printf %s "$key" | base64 -d >"$work/key.gpg"
  gpgv --homedir "$work" --keyring "$work/key.gpg" "$work/SHA256SUMS.asc" "$work/SHA256SUMS" 2>/dev/null ||
    fail "$url/SHA256SUMS is not signed with the release's key" 'install nothing from there, and tell its publisher'
}

# Sets `file`. The name has the version, so that the signed files of an older release do not pass.
download_checked() { # PATTERN
  line=$(grep -x "[0-9a-f]*  $1" "$work/SHA256SUMS") ||
    fail "the release $version has no download for $architecture" 'build it from source'
  file=$work/${line##* }
  download "${line##* }"
  [ "$(sha256sum <"$file")" = "${line%% *}  -" ] ||
    fail "$url/${line##* } does not match its signed checksum" 'run it again; if that fails too, tell its publisher'
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

install_package() {
  download_checked "kcluster_$version-[0-9.]*_$architecture\.deb"
  chmod a+rx "$work" # apt reads the file as a user of its own
  as_root apt-get update -qq || true # a broken source need not be one of the libraries'
  as_root apt-get install -y "$file"
  program=/usr/bin/kcluster
}

install_tarball() { # PREFIX [as_root]
  name=kcluster-$version-linux-$architecture
  download_checked "$name\.tar\.gz"
  tar -xzf "$file" -C "$work"
  said=$("$work/$name/kcluster" version 2>&1) ||
    fail "the program does not run here: $said" 'install the libraries that it names, and run it again'
  # Every version has the same place, because the timers of a node name it.
  program=$1/bin/kcluster target=../lib/kcluster/kcluster
  [ "$(readlink "$program")" = $target ] || { [ ! -e "$program" ] && [ ! -L "$program" ]; } ||
    fail "$program exists, and is not from this installer" 'move it away, or choose another --prefix'
  ${2:-} mkdir -p "$1/lib/kcluster" "$1/bin"
  ${2:-} tar -xzf "$file" --no-same-owner --strip-components=1 -C "$1/lib/kcluster"
  ${2:-} ln -sfn $target "$program"
}

# Nothing runs until the shell has read the last line, so a download that breaks off does nothing.
main() {
  [ $# = 0 ] || { [ $# = 2 ] && [ "$1" = --prefix ] && [ -n "$2" ]; } || fail "unknown arguments: $*" 'sh install.sh [--prefix DIR]'
  case $(uname -sm) in
    'Linux x86_64') architecture=amd64 ;;
    'Linux aarch64') architecture=arm64 ;;
    *) fail "kcluster does not run on $(uname -sm)" 'use Linux on amd64 or arm64, such as in a virtual machine' ;;
  esac
  for tool in curl gpgv; do
    command -v $tool >/dev/null || fail "$tool is not installed" "install it, as with: sudo apt-get install $tool"
  done
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
  check_signature
  if [ $# = 2 ]; then
    install_tarball "$2"
  elif command -v apt-get >/dev/null; then
    install_package
  else
    install_tarball /usr/local as_root
  fi
  echo "kcluster $version is installed as $program"
}

main "$@" </dev/null
