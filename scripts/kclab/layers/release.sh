# shellcheck shell=bash
# release.sh SUITE: fetches into /srv/release what an upgrade of this root to that release of Debian installs.
set -euo pipefail
cp /tmp/given/resolv.conf /etc/resolv.conf
cp /tmp/given/apt.conf /etc/apt/apt.conf.d/00way-out
set -a
# shellcheck source=/dev/null
. /tmp/given/proxies
set +a

echo "deb http://deb.debian.org/debian $1 main" >/etc/apt/sources.list.d/packages.list
apt-mark hold containerd runc
apt-get -o Acquire::Retries=3 update -q
apt-get -o Acquire::Retries=3 full-upgrade -q -y --download-only

mkdir -p /srv/release
cd /srv/release
for file in /var/cache/apt/archives/*.deb; do
  name=${file##*/}
  mv "$file" "${name//%/}"
done
for file in *.deb; do
  dpkg-deb --field "$file"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum "$file" | cut -d ' ' -f 1)"
done >Packages
