# shellcheck shell=bash
# mirror.sh PACKAGE...: fetches those packages into /srv/mirror, with all that they need on an empty system.
cp /tmp/given/resolv.conf /etc/resolv.conf
set -a
# shellcheck source=/dev/null
. /tmp/given/proxies
set +a
options=(-c /tmp/given/apt.conf -q -o Acquire::Retries=3 -o Dir::State::status=/dev/null)
apt-get "${options[@]}" update
apt-get "${options[@]}" install -y --no-install-recommends --download-only "$@"
mkdir -p /srv/mirror
for file in /var/cache/apt/archives/*.deb; do
  name=${file##*/}
  mv "$file" "/srv/mirror/${name/_*%3a/_}" # as in Debian's pool, without the epoch
done
