#!/usr/bin/env bash
usage="usage: upgrade-runtime.sh containerd|cri-o VERSION [--check | --download-only | --revert]

Changes the version of this machine's container runtime (as root). Drain the node first.
  containerd 2.0   at least that version: from the source of the installed package if it has one, else from Docker's
                   repository. Its settings stay; mirrors and TLS settings of registries move to /etc/containerd/certs.d
  cri-o 1.36       the newest release of that minor version, which apt's sources then name. Edited files stay. A new
                   CRI-O removes all pods, so on a running node use: kcluster upgrade node --drain --cri-o 1.36

  --check          only check that it can be done; change nothing
  --download-only  only fetch the packages into apt's cache
  --revert         go back to the packages and the configuration from before the last upgrade

If the new runtime does not start, the previous one is installed again, from a copy in /var/lib/kcluster/runtime-upgrade.
An interrupted run is continued by the same command. The exit code is 4 if the runtime is not from a package."
# shellcheck source=scripts/node/setup-common.sh
declare -F fail >/dev/null || . "$(dirname "$0")/setup-common.sh" # `kcluster apply` may send both as one text

runtime='' version='' mode=upgrade
program='' package='' wanted=''
saved=/var/lib/kcluster/runtime-upgrade
config=/etc/containerd/config.toml
hosts=/etc/containerd/certs.d
limit_file=/etc/systemd/system/containerd.service.d/10-open-files.conf

read_words() {
  local word
  for word in "$@"; do
    case $word in
      containerd | cri-o) runtime=$word ;;
      --check | --download-only | --revert) mode=${word#--} ;;
      -h | --help) echo "$usage" && exit 0 ;;
      [0-9]* | v[0-9]*) version=${word#v} ;;
      *) fail "unknown argument $word" "upgrade-runtime.sh --help" 3 ;;
    esac
  done
  [[ -n $runtime && $version =~ ^[0-9]+\.[0-9]+$ ]] ||
    fail "it needs a runtime and a minor version, such as: containerd 2.0" "upgrade-runtime.sh --help" 3
  program=${runtime/cri-o/crio}
}

suffices() { # VERSION
  if [ "$runtime" = cri-o ]; then [[ $1 == "$version".* ]]; else dpkg --compare-versions "${1#*:}" ge "$version"; fi
}

installed_version() {
  "$program" --version 2>/dev/null | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | sed -n 1p || true
}

find_package() {
  package=$(dpkg-query --search "$(readlink -f "$(command -v "$program")")" 2>/dev/null | sed -n '1s/:.*//p') && return
  fail "$runtime is not from a package" "upgrade it to $version the way it was installed" 4
}

# apt only replaces a package that is on hold if it is told to remove it.
install_runtime() { # PACKAGE OPTION...
  local name replaced=()
  for name in containerd runc; do
    if [ "$1" = containerd.io ] && installed $name; then replaced+=("$name-"); fi
  done
  try_install --ignore-hold "$1" "${replaced[@]}" "${@:2}"
}

# Leaves what apt would do in `apt_said`, and succeeds if that installs a version that suffices.
offers() { # PACKAGE
  install_runtime "$1" --simulate && suffices "$(sed -nE "s/^Inst ${1%=*} (\[[^]]*\] )?\(([^ ]+) .*/\2/p" <<<"$apt_said")"
}

# Sets `wanted`.
choose_package() {
  [[ $runtime == containerd && $mode != check ]] || use_private_sources
  if [ "$runtime" = cri-o ]; then
    add_repository cri-o "v$version"
    wanted="cri-o=$version.*"
    # The node is down meanwhile, so what was downloaded is installed without the network.
    if [ "$mode" = upgrade ] && compgen -G "/var/cache/apt/archives/cri-o_$version.*.deb" >/dev/null; then
      updated=1
      install_runtime "$wanted" --no-download --download-only || updated=
    fi
  elif offers "$package"; then
    wanted=$package
  else
    add_repository docker
    wanted=containerd.io
  fi
  offers "$wanted" || fail_apt "no repository has $runtime $version" "\`apt-cache policy ${wanted%=*}\` lists the versions"
}

# Debian's docker.io, for one, needs Debian's containerd.
refuse_other_removals() {
  local others
  others=$(sed -nE '/^Remv (containerd|runc|cri-o[a-z-]*) /d; s/^Remv ([^ ]+).*/\1/p' <<<"$apt_said" | xargs)
  [ -z "$others" ] || fail "installing ${wanted%=*} would remove $others" "remove that first, or upgrade $runtime yourself"
}

refuse_removed_settings() {
  local found
  found=$(containerd config dump 2>/dev/null | grep -m 1 -oE \
    'runtime_type = .io.containerd.(runtime.v1.linux|runc.v1).|snapshotter = .aufs.') || return 0
  fail "containerd 2 no longer supports $found" "use io.containerd.runc.v2 and overlayfs in $config first"
}

# Prints "c PATH" for each of CRI-O's edited or deleted files that dpkg keeps, and "- PATH" for those that it would not.
edited_files() {
  local line name
  { dpkg --verify "$package" 2>/dev/null || true; } | while IFS= read -r line; do
    name=${line:12}
    [[ ($name == /etc/* || $name == *.service) && -z $(dpkg-divert --list "$name") ]] || continue
    if [ "${line:10:1}" = c ]; then echo "c $name"; else echo "- $name"; fi
  done
}

# A diversion also protects them from later patch releases. CRI-O would read any file in crio.conf.d.
protect_edited_files() {
  local name
  while read -r name; do
    change dpkg-divert --quiet --local --no-rename --divert "/etc/crio/${name##*/}.dpkg-dist" --add "$name"
  done < <(sed -n 's/^- //p' $saved/edited)
}

# The packages have moved the programs that they bundle, and a file that stays may name the other place.
follow_moved_programs() {
  local name file here
  for name in conmon conmonrs crun runc; do
    here=$(dpkg-query --listfiles cri-o | grep -m 1 -xE "/usr/(bin/crio-|libexec/crio/)$name") || continue
    for file in /etc/crio/crio.conf /etc/crio/crio.conf.d/*; do
      [ -f "$file" ] || continue
      sed -E "s,([\"'])/usr/(bin/crio-|libexec/crio/)$name([\"']),\\1$here\\3," "$file" | put "$file" || true
    done
  done
}

# The last file that has the setting counts. If the package's own is unedited, the new one replaces it.
refuse_ambiguous_image_names() {
  local file list last='' registries=''
  dpkg --compare-versions "$version" ge 1.34 && dpkg --compare-versions "$(installed_version)" lt 1.34 || return 0
  ! grep -qsE "^\s*short_name_mode\s*=\s*[\"']disabled" /etc/crio/crio.conf /etc/crio/crio.conf.d/* || return 0
  for file in /etc/containers/registries.conf /etc/containers/registries.conf.d/*.conf; do
    list=$(sed 's/#.*//' "$file" 2>/dev/null | tr -d " \t\r\n\"'" | grep -oE 'unqualified-search-registries=\[[^]]*') || continue
    last=$file registries=${list#*[}
  done
  [[ $registries == *,?* ]] || return 0
  ! dpkg-query --listfiles "$package" | grep -xF "$last" >/dev/null || edited_files | grep -xF "c $last" >/dev/null || return 0
  fail "CRI-O $version refuses short image names such as grafana/loki, because $last searches several registries: ${registries//,/, }" \
    "leave one in unqualified-search-registries; or set short_name_mode = \"disabled\" under [crio.image], in a file in /etc/crio/crio.conf.d"
}

# The kubelet would start pods again, and CRI-O would remove etcd under a running API server.
refuse_running_kubelet() {
  if [ -e /etc/kubernetes/kubelet.conf ] && systemctl --quiet is-active kubelet.service; then
    fail "the kubelet is running, and another version of CRI-O would remove its pods in any order" \
      "kcluster upgrade node --drain --cri-o $version" 3
  fi
}

# So that the machine gets the patch releases of the version that it runs.
move_crio_source() {
  local apt_root=/etc/apt
  touch $saved/source-moved
  add_repository cri-o "v$(installed_version | cut -d . -f 1-2)"
}

# Whether the last upgrade of CRI-O began at the version that is asked for, and has changed something.
leads_back() {
  [[ $runtime == cri-o && $(dpkg-deb --field $saved/cri-o.deb Version 2>/dev/null) == "$version".* ]] &&
    { [ -f $saved/unfinished ] || ! suffices "$(installed_version)"; }
}

# Prints HOST<tab>LINE for the hosts.toml files that stand for the mirrors and TLS settings of a containerd 1.
registry_lines() {
  containerd config dump 2>/dev/null | awk '
    function tls(host) {
      if (setting[host, "ca_file"]) print name "\tca = " setting[host, "ca_file"]
      if (setting[host, "cert_file"]) print name "\tclient = [[" setting[host, "cert_file"] ", " setting[host, "key_file"] "]]"
      if (setting[host, "insecure_skip_verify"] == "true") print name "\tskip_verify = true"
    }
    /^ *\[/ {
      kind = /\.registry\.mirrors\./ ? "mirror" : /\.registry\.configs\..*\.tls\]/ ? "tls" : ""
      name = $0; sub(/.*\.registry\.(mirrors|configs)\./, "", name); sub(/(\.tls)?\]$/, "", name); gsub(/"/, "", name)
    }
    kind && $2 == "=" && $3 != "\"\"" { names[name]; key = $1; sub(/^[^=]*= /, ""); setting[name, key] = $0 }
    END {
      for (name in names) {
        tls(name)
        count = split(setting[name, "endpoint"], urls, "\"")
        for (n = 2; n < count; n += 2) {
          url = urls[n] ~ /:\/\// ? urls[n] : "https://" urls[n]
          split(url, parts, "/")
          print name "\t[host.\"" url "\"]"; print name "\tcapabilities = [\"pull\", \"resolve\"]"
          if (parts[4]) print name "\toverride_path = true"
          tls(parts[3])
        }
      }
    }'
}

# Prints the configuration for containerd 2, with the defaults that it has changed written out.
migrated_config() {
  local text table='plugins."io.containerd.grpc.v1.cri"' image
  text=$(cat $config 2>/dev/null) || true
  grep -qE '^\s*(version\s*=|\[+\s*plugins)' <<<"$text" || text="version = 2"$'\n'$text
  grep -qE '^\s*version\s*=\s*2' <<<"$text" || table=plugins.cri
  image=$(containerd config dump 2>/dev/null | sed -n 's/^ *sandbox_image = //p')
  text=$(set_key "$table" sandbox_image "$image" keep <<<"$text")
  if [ -s $saved/registries ]; then
    text=$(awk '/^[ \t]*\[/ { skip = /\.registry\.mirrors|\.registry\.configs\..*\.tls *\]/ } !skip' <<<"$text" |
      set_key "$table.registry" config_path "\"$hosts\"")
  fi
  printf '%s\n' "$text"
}

# All that the upgrade and its way back need, before anything changes. The configuration may hold passwords.
prepare() {
  local name replaced
  rm -rf --one-file-system $saved
  (umask 077 && mkdir -p $saved)
  if [ "$runtime" = cri-o ]; then edited_files; fi >$saved/edited
  protect_edited_files
  mapfile -t replaced < <(sed -nE 's/^(Remv|Inst) (containerd[.io]*|runc|cri-o[a-z-]*) \[.*/\2/p' <<<"$apt_said")
  for name in "${replaced[@]}"; do
    save_package "$name" $saved
  done
  apt-mark showhold | grep -xE 'containerd[.io]*|runc|cri-o' >$saved/held || true
  if [ "$runtime" = containerd ]; then
    [ ! -f $config ] || cp -p $config $saved/config.before
    systemctl show --property=LimitNOFILESoft --value containerd.service >$saved/open-files
    if [[ $(installed_version) == 1.* ]]; then
      registry_lines >$saved/registries
      migrated_config >$saved/config.after
    else
      cat $config >$saved/config.after 2>/dev/null || echo "version = 3" >$saved/config.after
    fi
  fi
  echo "$wanted" >$saved/unfinished
  sync --file-system $saved
}

hosts_file() { # REGISTRY
  echo "$hosts/${1/#\*/_default}/hosts.toml"
}

configure_containerd() {
  local name
  while read -r name; do
    [ -e "$(hosts_file "$name")" ] || hosts_file "$name" >>$saved/added
    awk -F '\t' -v name="$name" '$1 == name { print $2 }' $saved/registries | put "$(hosts_file "$name")" || true
  done < <(cut -f 1 $saved/registries 2>/dev/null | uniq)
  put $config <$saved/config.after || true
  [ ! -f $saved/config.before ] || chmod --reference=$saved/config.before $config
  # Containers inherit this limit, which the unit of containerd 2 no longer raises.
  if [[ $(cat $saved/open-files) =~ ^(infinity|[0-9]{5,})$ && ! -e $limit_file ]]; then
    echo $limit_file >>$saved/added
    printf '[Service]\nLimitNOFILE=%s\n' "$(cat $saved/open-files)" | put $limit_file
  fi
}

# containerd also starts if its CRI plugin fails.
starts() {
  systemctl daemon-reload
  systemctl unmask "$program.service"
  enable_unit "$program.service"
  systemctl reset-failed "$program.service" 2>/dev/null || true
  change systemctl restart "$program.service" || return
  [ "$runtime" = cri-o ] || ctr plugins list | grep -E '^io.containerd.grpc.v1 +cri .* ok' >/dev/null
}

revert() {
  compgen -G "$saved/*.deb" >/dev/null || fail "there is no upgrade of $runtime to revert" "install the package yourself" 3
  if [ "$runtime" = cri-o ]; then touch $saved/unfinished && change systemctl stop crio.service; fi
  configure_pending_packages
  if [ "$runtime" = containerd ] && installed containerd.io; then apt-mark unhold containerd.io; fi
  # a package's own start of the service may fail until the configuration is back
  install_files "$saved"/*.deb || warn "apt-get reported:"$'\n'"$(last_lines "$apt_said")"
  rm -f $config.dpkg-dist
  [ ! -f $saved/added ] || xargs rm -f <$saved/added
  if [ -f $saved/config.before ]; then
    cp -p $saved/config.before $config
  elif [ "$runtime" = containerd ]; then
    rm -f $config
  fi
  xargs -r apt-mark hold <$saved/held
  [ "$runtime" = containerd ] || follow_moved_programs
  [ ! -f $saved/source-moved ] || move_crio_source
  starts || fail "the previous $runtime does not start either" "journalctl -u $program; its packages are in $saved"
  rm -f $saved/unfinished
}

upgrade() {
  local problem=''
  if [ "$runtime" = cri-o ]; then change systemctl stop crio.service; else wanted=$(cat $saved/unfinished); fi
  configure_pending_packages
  install_runtime "$wanted" || problem=$(last_lines "$apt_said")
  if [ -z "$problem" ]; then
    if [ "$runtime" = cri-o ]; then follow_moved_programs; else configure_containerd; fi
    starts || problem=$(last_lines "$(journalctl -q -u "$program" -n 200 -o cat | grep -iE 'error|fail|invalid' | tail -n 4)")$'\n'
  fi
  if [ -n "$problem" ]; then
    revert
    fail "$runtime $version does not start, so the previous one runs again:"$'\n'"$problem" "journalctl -u $program"
  fi
  [ ! -s $saved/held ] || hold_runtime
  [ "$runtime" = containerd ] || move_crio_source
  rm $saved/unfinished
}

read_words "$@"
require_apt
umask 022
[ "$mode" != check ] || checking=1
[[ $runtime == containerd || $mode == check || $mode == download-only ]] || refuse_running_kubelet
if [ "$mode" = revert ]; then
  revert
elif leads_back; then
  [ "$mode" = upgrade ] || exit 0
  revert
elif [ -f $saved/unfinished ]; then
  [ "$mode" = upgrade ] || exit 0
  [ "$runtime" = containerd ] || choose_package
  upgrade
elif ! suffices "$(installed_version)"; then
  find_package
  if [ "$runtime" = cri-o ]; then refuse_ambiguous_image_names; else refuse_removed_settings; fi
  choose_package
  refuse_other_removals
  case $mode in
    check) exit 0 ;;
    download-only)
      install_runtime "$wanted" --download-only || fail_apt "apt-get could not download $wanted" "run this again"
      exit 0
      ;;
  esac
  prepare
  upgrade
fi
say_ready "$runtime $(installed_version) is"
