# shellcheck shell=bash
# standard.sh PACKAGE...: removes those packages, and all that only they needed.
apt-get purge -q -y --autoremove "$@"
