# shellcheck shell=bash
# patch_day.sh RECIPE...: makes those packages all that a repository on this node offers. Archives drop old versions, too.
set -euo pipefail
repository=/srv/updates

begin() { # NAME VERSION [FIELD]
  root=$(mktemp -d) && chmod 755 "$root" && mkdir "$root/DEBIAN"
  printf '%s\n' "Package: $1" "Version: $2" "Architecture: all" "Maintainer: nobody" "Installed-Size: 10" "${@:3}" \
    "Description: for a test" >"$root/DEBIAN/control"
}

file() { # PATH [MODE]
  install -D -m "${2:-644}" /dev/stdin "$root/$1"
  [[ $1 != /etc/* ]] || echo "$1" >>"$root/DEBIAN/conffiles"
}

end() {
  dpkg-deb -Znone --build "$root" $repository >/dev/null
}

runc() { # VERSION
  [ -e /root/runc ] || cp /usr/sbin/runc /root/runc
  begin runc "$1" && sed -i 's/: all/: amd64/' "$root/DEBIAN/control"
  file /usr/sbin/runc 755 </root/runc
  end
}

broken_runc() { # VERSION
  begin runc "$1" && sed -i 's/: all/: amd64/' "$root/DEBIAN/control"
  file /usr/sbin/runc 755 <<<$'#!/bin/sh\necho "cannot create a container" >&2; exit 1'
  end
}

plain() { # NAME VERSION [FIELD]
  begin "$@"
  file "/usr/share/$1/version" <<<"$2"
  end
}

guard() { # VERSION [FIELD]
  begin guard "$@"
  file /etc/guard/defaults <<<"version $1"
  file /etc/guard/edited <<<"version $1"
  mkdir -p "$root/var/spool/guard$1" "$root/usr/share/guard"
  ln -s /etc/guard "$root/usr/share/guard/settings$1"
  file /DEBIAN/postinst 755 <<<"#!/bin/sh"$'\n'"echo 'written by $1' >/etc/guard/generated"
}

first_guard() {
  guard 1
  end
}

# Its fault only shows after a boot. A lab's node keeps its firewall through a reboot, so the rule ends with the unit.
dropping_guard() {
  plain guard-rules 1
  guard 2 "Depends: guard-rules"
  printf '%s\n' '[Service]' Type=oneshot RemainAfterExit=yes "ExecStart=iptables -t mangle -I FORWARD -j DROP" \
    "ExecStop=iptables -t mangle -D FORWARD -j DROP" '[Install]' WantedBy=multi-user.target | file /etc/systemd/system/guard.service
  echo "systemctl enable guard" >>"$root/DEBIAN/postinst"
  end
}

# A lab's node cannot boot another kernel, so this one only changes what the running one is called.
dropping_kernel() {
  begin linux-image-9.9.9-lab 1
  file /usr/share/kernel-release <<<9.9.9-lab
  printf '%s\n' '[Service]' Type=oneshot RemainAfterExit=yes "ExecStart=iptables -t mangle -I FORWARD -j DROP" \
    "ExecStart=mount --bind /usr/share/kernel-release /proc/sys/kernel/osrelease" \
    "ExecStop=iptables -t mangle -D FORWARD -j DROP" | file /usr/lib/systemd/system/kernel.service
  mkdir "$root/usr/lib/systemd/system/multi-user.target.wants"
  ln -s ../kernel.service "$root/usr/lib/systemd/system/multi-user.target.wants"
  end
  plain notes 2 "Depends: linux-image-9.9.9-lab"
}

mended_guard() {
  guard 4
  file /etc/systemd/system/guard.service <<<$'[Service]\nExecStart=true'
  end
}

unconfigurable_guard() {
  guard 3
  echo "echo no such user >&2; exit 1" >>"$root/DEBIAN/postinst"
  end
}

rm -rf $repository
mkdir $repository
for recipe in "$@"; do
  eval "$recipe"
done
cd $repository
for deb in *.deb; do
  dpkg-deb --field "$deb"
  printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$deb" "$(stat -c %s "$deb")" "$(sha256sum "$deb" | cut -d ' ' -f 1)"
done >Packages
echo "deb [trusted=yes] file:$repository ./" >/etc/apt/sources.list.d/packages.list
