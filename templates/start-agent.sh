# shellcheck shell=sh
# Runs as root at the other end of ssh, and starts the very kcluster that is driving it.
echo "kcluster: machine $(uname -m)"
read -r digest size || exit
# Each build has a copy of its own, so that another person's kcluster cannot replace it during a run.
copy=/var/cache/kcluster/kcluster-$(printf %.12s "$digest")
matches() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$digest  -" ]; }
if findmnt -no OPTIONS -T "$(ls -d "${copy%/*}" 2>/dev/null || echo /var/cache)" 2>/dev/null | tail -n 1 | grep -qw noexec; then
  matches "$(command -v kcluster)" || { echo "${copy%/*} is mounted noexec"; exit 1; }
fi
matches "$(command -v kcluster)" && exec "$(command -v kcluster)" agent
matches "$copy" && touch "$copy" && exec "$copy" agent
mkdir -p "${copy%/*}" || exit
find "${copy%/*}" -maxdepth 1 -type f -name 'kcluster-????????????' -mtime +0 | while read -r unused; do
  grep -rqsF "$unused" /etc/systemd/system || rm -f "$unused"
done
echo "kcluster: send"
head -c "$size" >"$copy.$$" && matches "$copy.$$" && chmod 755 "$copy.$$" && mv "$copy.$$" "$copy" && exec "$copy" agent
rm -f "$copy.$$"
echo "cannot write $copy"
