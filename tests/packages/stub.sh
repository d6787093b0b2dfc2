#!/bin/bash
# Stands for a program that needs a running systemd or would change this machine's kernel: notes how it was called,
# and answers from the files in /tmp/state that a test, or an earlier call, has laid down.
name=${0##*/}
state=/tmp/state
mkdir -p "$state"
touch "$state"/{enabled,started}
if [ "$name" = systemctl ]; then
  case $1 in
    is-enabled) grep -qx "$2" "$state/enabled" && echo enabled; exit ;;
    list-units) cat "$state/swaps" 2>/dev/null; exit 0 ;;
    show) cat "$state/since" 2>/dev/null; exit 0 ;;
    --quiet) grep -qx "$3" "$state/started"; exit ;;
    enable) echo "$2" >>"$state/enabled" ;;
    start | restart) echo "$2" >>"$state/started" ;;
    mask) ;;
    disable) sed -i "/^$2\$/d" "$state/enabled" ;;
    stop) [ "$2" = crio.service ] || exit 0 ;;
    *) exit 0 ;; # the packages' own scripts
  esac
fi
echo "$name $*" >>/tmp/calls
