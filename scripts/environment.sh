# shellcheck shell=bash
# Sourced by scripts/lab, scripts/test and scripts/package, so that they do the same whoever runs them, and however.
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
umask 022
export PATH=$PATH:/usr/sbin:/sbin LANG=C.UTF-8 LC_ALL=C.UTF-8 PYTHONPYCACHEPREFIX=$repository/build/pycache

if [ "$(id -u)" = 0 ]; then
  KCLUSTER_CACHE=${KCLUSTER_CACHE:-/var/cache/kcluster-lab}
else
  KCLUSTER_CACHE=${KCLUSTER_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kcluster-lab}
fi
KCLUSTER_CACHE=$(realpath --canonicalize-missing "$KCLUSTER_CACHE")
export KCLUSTER_CACHE MAMBA_ROOT_PREFIX=$KCLUSTER_CACHE/micromamba

# One compiler for each 2 GB of memory: many laptops have more cores than that.
compilers=$(awk -v cores="$(nproc)" '/^MemTotal:/ {fit = int($2 / 2e6); print fit < 1 ? 1 : fit < cores ? fit : cores}' \
  /proc/meminfo 2>/dev/null || echo 1)
export CMAKE_BUILD_PARALLEL_LEVEL=${CMAKE_BUILD_PARALLEL_LEVEL:-$compilers}

# sudo resets the PATH, and micromamba's installer puts it into the user's home.
if [ -n "${SUDO_USER:-}" ] && user=$(getent passwd "$SUDO_USER"); then
  PATH=$PATH:$(cut -d : -f 6 <<<"$user")/.local/bin
fi

# Root works in a user's checkout: git has to accept it, and the user must be able to build there afterwards.
if [ "$(id -u)" = 0 ] && [ ! -O "$repository" ]; then
  SUDO_UID=$(stat -c %u "$repository")
  export SUDO_UID GIT_OPTIONAL_LOCKS=0
  trap '[ ! -d "$repository/build" ] || chown -R --from=0 --reference="$repository" "$repository/build"' EXIT
fi

# announce PROGRAM MINUTES-AT-FIRST MINUTES-LATER: says how long the command takes, before and after it has built that
# program. The figures are those of docs/testing.md.
announce() {
  [ -z "${KCLUSTER_ANNOUNCED:-}" ] || return 0 # before rerun_in_debian12
  export KCLUSTER_ANNOUNCED=1
  if compgen -G "$KCLUSTER_CACHE/stamp/coredns-*" >/dev/null &&
    [[ -e $repository/build/fast/$1 || -e $repository/build/debian12/fast/$1 ]]; then
    echo "This takes about $3 min on 2 cores, plus the time to compile what has changed." >&2
  else
    echo "The first run installs and compiles what it needs: about $2 min on 2 cores, twice that on an older CPU." >&2
  fi
}

is_debian12() { grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release; }

# rerun_in_debian12 ARGUMENT...: runs the calling script there instead, and exits with its status.
rerun_in_debian12() {
  "$repository/scripts/in-debian12" "$repository/scripts/${0##*/}" "$@"
  exit
}

# run_last COMMAND...: like exec, unless the files of the checkout's owner have to be given back afterwards.
run_last() {
  [ -n "$(trap -p EXIT)" ] || exec "$@"
  "$@"
}
