# shellcheck shell=bash
# sudo-rs and the Rust coreutils in place of sudo and GNU's, as Ubuntu 26.04 has them.
apt-get update -q
apt-get install -q -y --no-install-recommends sudo-rs rust-coreutils
ln -sf sudo-rs /usr/bin/sudo
for tool in /usr/lib/cargo/bin/coreutils/*; do
  case ${tool##*/} in
    cp | mv | rm) ;; # Ubuntu keeps GNU's
    *) if dpkg -L coreutils | grep -x "/usr/bin/${tool##*/}" >/dev/null; then ln -s "$tool" /usr/local/bin; fi ;;
  esac
done
