# shellcheck shell=sh
# Runs as root at the other end of ssh, and starts the very kcluster that is driving it.
echo "kcluster: machine $(uname -m)"
read -r digest size || exit
copy=/var/cache/kcluster/kcluster
matches() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$digest  -" ]; }
if findmnt -no OPTIONS -T "$(ls -d "${copy%/*}" 2>/dev/null || echo /var/cache)" 2>/dev/null | tail -n 1 | grep -qw noexec; then
  matches "$(command -v kcluster)" || { echo "${copy%/*} is mounted noexec"; exit 1; }
fi
for program in "$(command -v kcluster)" $copy; do
  matches "$program" && exec "$program" agent
done
mkdir -p "${copy%/*}" || exit
echo "kcluster: send"
head -c "$size" >$copy.$$ && matches $copy.$$ && chmod 755 $copy.$$ && mv $copy.$$ $copy && exec $copy agent
rm -f $copy.$$
echo "cannot write $copy"
