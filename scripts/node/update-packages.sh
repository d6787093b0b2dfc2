#!/usr/bin/env bash
usage="usage: update-packages.sh list|preview [NAME=VERSION...] | prepare NAME=VERSION... | install | revert | finish

One machine's part of \`kcluster reboot --update\` (as root).
  list      print the update: \"state STATE\", and \"change|kept NAME INSTALLED OFFERED\" for each package. A package that is
            named gets no other version. An update that was prepared within a day, or has begun, stays as it is
  preview   the same, but apt's package lists do not change
  prepare   download those packages, and pack the installed ones, which their archive may no longer have
  install   install what was prepared, without the network
  revert    go back to the packages and the configuration from before that; a new kernel stays
  finish    remove what was prepared"
# shellcheck source=scripts/node/setup-common.sh
declare -F fail >/dev/null || . "$(dirname "$0")/setup-common.sh" # kcluster sends both as one text

saved=/var/lib/kcluster/update
again="run the same command again"
# Only an upgrade of the cluster changes these.
cluster_packages=(kubelet kubeadm kubectl kcluster)
# Removing one would rewrite the boot loader's menu, and take the modules from the kernel that runs.
kernel_packages='^linux-(image|modules|binary|base)-.*[0-9]+[.][0-9]+'
# Other programs write these at any time, or dpkg keeps them right by itself.
not_restored='^/etc/(kubernetes/|kcluster/|cni/|alternatives/|(resolv[.]conf|ld[.]so[.]cache|(passwd|group|g?shadow|sub[ug]id)-?)$)'

state() {
  cat $saved/state 2>/dev/null || echo none
}

set_state() { # STATE
  echo "$1" >$saved/state.new
  sync --file-system $saved
  mv $saved/state.new $saved/state
  sync $saved
}

has_begun() {
  [[ $(state) == installing || $(state) == reverting ]]
}

# Prints "NAME VERSION" for each installed package. As in apt, only a foreign architecture is part of the name.
installed_packages() {
  dpkg-query -W -f '${db:Status-Status} ${Package}:${Architecture} ${Version}\n' |
    sed -nE "s/:(all|$(dpkg --print-architecture)) / /; s/^installed //p"
}

# dpkg needs the architecture of a package that is installed for several.
dpkg_name() { # NAME
  if [[ $1 != *:* ]] && installed "$1:$(dpkg --print-architecture)"; then echo "$1:$(dpkg --print-architecture)"; else echo "$1"; fi
}

is_still_prepared() {
  [ "$(state)" = prepared ] &&
    installed_packages | awk 'NR == FNR { has[$1] = $2; next } (has[$2] ? has[$2] : "-") != $3 { exit 1 }' - $saved/changes
}

read_package_lists() {
  [ "$mode" != preview ] || { checking=1 && use_private_sources; }
  [ -z "$(dpkg --audit)" ] || fail "an installation of packages was interrupted" "there: dpkg --configure -a"
  update_package_lists
  # Without a source's list, its security updates would be missing unnoticed.
  [[ $apt_said != *"Failed to fetch"* && $update_problems != *"E: "* ]] && grep -qE '^(Hit|Get):' <<<"$apt_said" && return
  fail "apt cannot read all of its sources${update_problems:+:$'\n'$update_problems}" \
    "repair or remove those sources; a machine without the internet needs a mirror, because a bundle has no updates"
}

# Prints apt's preferences against each version that this update must not install.
refused_versions() { # NAME=VERSION...
  { installed_packages | sed 's/^/installed /'
    apt-mark showhold | sed 's/^/fixed /'
    printf 'fixed %s\n' "${cluster_packages[@]}"
    printf 'runtime %s\n' "${runtime_packages[@]}"
    [ $# = 0 ] || printf 'tested %s\n' "${@/=/ }"
    mapfile -t held < <(apt-mark showhold)
    apt-cache "${apt_places[@]}" madison "${held[@]}" "${cluster_packages[@]}" "${runtime_packages[@]}" "${@%%=*}" 2>/dev/null |
      awk '/Packages$/ { print "offered", $1, $3 }'
  } | awk '
    function minor(version) { sub(/^[0-9]+:/, "", version); match(version, /^[0-9]+(\.[0-9]+)?/); return substr(version, 1, RLENGTH) }
    $1 != "offered" { known[$1, $2] = $3; next }
    $3 == known["installed", $2] { next }
    { is_runtime = ("runtime", $2) in known }
    (is_runtime && known["installed", $2] && minor($3) != minor(known["installed", $2])) ||
    (!is_runtime && ("fixed", $2) in known) || (("tested", $2) in known && $3 != known["tested", $2]) {
      printf "Package: %s\nPin: version %s\nPin-Priority: -1\n\n", $2, $3
    }'
}

# Prints what the simulation in `apt_said` installs, as "WORD NAME INSTALLED OFFERED".
simulated() { # WORD
  sed -nE "s/^Inst ([^ ]+) \(([^ ]+) .*/$1 \1 - \2/p; s/^Inst ([^ ]+) \[([^]]*)\] \(([^ ]+) .*/$1 \1 \2 \3/p" <<<"$apt_said" | sort
}

simulate_upgrade() { # OPTION...
  apt_get upgrade --simulate --with-new-pkgs --ignore-hold "$@" || fail_apt "apt cannot plan an update" "there: apt-get check"
}

list_update() { # NAME=VERSION...
  local preferences changes apt_places=()
  if has_begun || { is_still_prepared && [ -n "$(find $saved/state -mtime -1)" ]; }; then
    echo "state $(state)"
    cat $saved/changes
    return
  fi
  read_package_lists
  [ -z "$checking" ] || apt_places=(-o "Dir::State::Lists=$apt_root/lists" -o "Dir::Cache=$apt_root/cache")
  preferences=$(mktemp)
  { refused_versions "$@" && { cat /etc/apt/preferences 2>/dev/null || true; }; } >"$preferences"
  simulate_upgrade -o "Dir::Etc::Preferences=$preferences"
  rm "$preferences"
  changes=$(simulated change)
  echo "state none"
  echo "$changes"
  simulate_upgrade
  simulated kept | awk -v changes="$changes" -v own=" ${cluster_packages[*]} " \
    '$3 != "-" && !index(own, " " $2 " ") && !index(changes "\n", "change " $2 " " $3 " " $4 "\n")'
}

forget() {
  rm -f $saved/state
  rm -rf --one-file-system $saved
}

# The old packages are packed without compression, and exist twice for a moment. The new ones are installed beside them.
require_space() { # NAME=VERSION...
  local old new free
  mapfile -t old < <(awk '$3 != "-" { print $2 }' $saved/changes)
  new=$(apt-cache show "$@" | awk '/^Installed-Size:/ { sum += $2 } END { print sum + 0 }')
  [ ${#old[@]} = 0 ] || new=$((new + $(dpkg-query -W -f '${Installed-Size}\n' "${old[@]}" | awk '{ sum += $1 } END { print sum + 0 }')))
  free=$(df --output=avail -k $saved | tail -n 1)
  ((2 * new < free)) || fail "the update and its way back need $((new / 512)) MiB in $saved, which has $((free / 1024))" "free some space there"
}

prepare() { # NAME=VERSION...
  local name from
  if has_begun || { is_still_prepared && [ "$(awk '{ print $2 "=" $4 }' $saved/changes | xargs)" = "$*" ]; }; then return; fi
  forget
  (umask 077 && mkdir -p $saved/new $saved/old) # it gets a copy of /etc
  installed_packages | awk -v wanted="$*" '{ has[$1] = $2 }
    END { for (n = 1; n <= split(wanted, each, " "); n++) {
      split(each[n], part, "="); print "change", part[1], has[part[1]] ? has[part[1]] : "-", part[2] } }' >$saved/changes
  require_space "$@"
  cd $saved/new
  apt_get download -o APT::Sandbox::User=root "$@" || fail_apt "apt-get could not download the update" "$again"
  install_files --simulate --no-remove $saved/new/*.deb || fail_apt "the downloaded packages cannot be installed" "$again"
  while read -r _ name from _; do
    [ "$from" = - ] || save_package "$(dpkg_name "$name")" $saved/old
  done <$saved/changes
  set_state prepared
}

# apt forgets holds, and takes a package from a file for one that the user wants.
restore_marks() {
  installed_packages | cut -d ' ' -f 1 >$saved/present
  { cat $saved/automatic && awk '$3 == "-" { print $2 }' $saved/changes; } |
    { grep -xFf $saved/present || true; } | xargs -r apt-mark auto >/dev/null
  xargs -r apt-mark hold <$saved/held >/dev/null
}

configuration_files() { # TEST...
  find /etc -xdev -ignore_readdir_race -type f,l "$@" | { grep -vE "$not_restored" || true; }
}

note_before() {
  apt-mark showhold >$saved/held
  apt-mark showauto >$saved/automatic
  configuration_files >$saved/before
  tar -cf $saved/etc.tar --ignore-failed-read --verbatim-files-from -T $saved/before 2>/dev/null || [ $? = 1 ] # one has changed meanwhile
  : >$saved/written
  set_state installing
}

note_written_files() {
  configuration_files -cnewer $saved/began >>$saved/written
  rm $saved/began
}

# It also continues an installation that was interrupted. A file that has changed since its end is not the update's.
install_update() {
  local status=0
  [ "$(state)" = installing ] || is_still_prepared || fail "its packages have changed since the plan was made" "$again"
  [ "$(state)" = installing ] || note_before
  [ -e $saved/began ] || touch $saved/began
  configure_pending_packages
  install_files --no-remove $saved/new/*.deb || status=$?
  note_written_files
  [ $status = 0 ] || fail "apt-get could not install the update:"$'\n'"$(last_lines "$apt_said")" "$again"
  restore_marks
}

# dpkg would keep them on its list, and a later version's would count as deleted by the user.
remove_new_conffiles() {
  dpkg-query -W -f '${Conffiles}\n' | sed -nE 's/^ (.*) [0-9a-f]{32}$/\1/p' |
    awk 'FILENAME == ARGV[1] { is_new[$0] = 1; next } FILENAME == ARGV[2] { is_new[$0] = 0; next } is_new[$0]' \
      $saved/written $saved/before - | xargs -r -d '\n' rm -f
}

# dpkg knows nothing of what a package's scripts have written.
restore_configuration() {
  local name
  while IFS= read -r name; do
    if grep -qxF "$name" $saved/before; then echo "${name#/}"; else rm -f "$name"; fi
  done < <(sort -u $saved/written) >$saved/restored
  [ ! -s $saved/restored ] || tar -C / -xpf $saved/etc.tar --verbatim-files-from -T $saved/restored
  tar -C / -xpf $saved/etc.tar --skip-old-files
}

revert() {
  local added=() old=()
  has_begun || return 0
  [ ! -e $saved/began ] || note_written_files
  set_state reverting
  mapfile -t old < <(find $saved/old -name '*.deb')
  mapfile -t added < <(awk -v kernel="$kernel_packages" '$3 == "-" && $2 !~ kernel { print $2 }' $saved/changes)
  remove_new_conffiles
  # apt refuses to work beside a package that is half installed, and dpkg alone knows no order for Pre-Depends. A service
  # may not start until its configuration is back.
  for _ in 1 2 3; do
    if [ ${#old[@]} = 0 ] || run_apt dpkg --force-confdef --force-confold --skip-same-version --install "${old[@]}"; then break; fi
  done
  # One that a new kernel needs stays with it.
  [ ${#added[@]} = 0 ] || run_apt dpkg --purge "${added[@]}" || warn "dpkg reported:"$'\n'"$(last_lines "$apt_said")"
  restore_configuration
  configure_pending_packages
  restore_marks
  installed_packages | awk 'NR == FNR { has[$1] = $2; next } $3 != "-" && has[$2] != $3 { print $2 }' - $saved/changes >$saved/left
  [ ! -s $saved/left ] || fail "these packages are not back: $(xargs <$saved/left)" "there: dpkg --install $saved/old/*.deb"
}

mode=${1:-}
shift || true
export LC_ALL=C
umask 022
command -v apt-get >/dev/null || fail "this machine has no apt" "update it with \`reboot --run\`" 3
case $mode in
  list | preview) list_update "$@" ;;
  prepare) prepare "$@" ;;
  install) install_update ;;
  revert) revert ;;
  finish) forget ;;
  -h | --help) echo "$usage" ;;
  *) fail "unknown argument $mode" "update-packages.sh --help" 3 ;;
esac
