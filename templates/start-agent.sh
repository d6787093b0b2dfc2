# shellcheck shell=sh
# Runs as root at the other end of ssh, and starts the very kcluster that is driving it.
echo "kcluster: machine $(uname -m)"
read -r digest size || exit
copy=/var/cache/kcluster/kcluster
matches() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$digest  -" ]; }
for program in "$(command -v kcluster)" $copy; do
  matches "$program" && exec "$program" agent
done
mkdir -p "${copy%/*}" || exit
echo "kcluster: send"
head -c "$size" >$copy.$$ && matches $copy.$$ && chmod 755 $copy.$$ && mv $copy.$$ $copy && exec $copy agent
rm -f $copy.$$
echo "cannot write $copy"
