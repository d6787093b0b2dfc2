# shellcheck shell=sh
# Runs as root at the other end of ssh, and starts the very kcluster that is driving it.
echo "kcluster: machine $(uname -m)"
read -r digest size || exit
# Each build has a copy of its own, so that another person's kcluster cannot replace it during a run.
copy=/var/cache/kcluster/kcluster-$(printf %.12s "$digest")
matches() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$digest  -" ]; }
file_system() { findmnt -no "$1" -T "$(ls -d "${copy%/*}" 2>/dev/null || echo /var/cache)" 2>/dev/null | tail -n 1; }
cannot_write() {
  echo "cannot write $((size / 1048576 + 1)) MiB to ${copy%/*}, on $(file_system SOURCE) at $(file_system TARGET): ${1##*: }"
  exit 1
}
if file_system OPTIONS | grep -qw noexec; then
  matches "$(command -v kcluster)" || { echo "${copy%/*} is mounted noexec"; exit 1; }
fi
matches "$(command -v kcluster)" && exec "$(command -v kcluster)" agent
matches "$copy" && touch "$copy" && exec "$copy" agent
why=$(LC_ALL=C mkdir -p "${copy%/*}" 2>&1) || cannot_write "$why"
find "${copy%/*}" -maxdepth 1 -type f -name 'kcluster-????????????' -mtime +0 | while read -r unused; do
  grep -rqsF "$unused" /etc/systemd/system || rm -f "$unused"
done
echo "kcluster: send"
why=$(
  exec 2>&1
  export LC_ALL=C
  head -c "$size" >"$copy.$$" && matches "$copy.$$" && chmod 755 "$copy.$$" && mv "$copy.$$" "$copy"
) && exec "$copy" agent
rm -f "$copy.$$"
cannot_write "${why:-it arrived incomplete}"
