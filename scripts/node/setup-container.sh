#!/usr/bin/env bash
usage="usage: setup-container.sh [containerd|cri-o] [--from distribution|project] [--version v1.N]
                          [--sandbox-image IMAGE] [--ipv6] [--dry-run]

Prepares this machine to run Kubernetes containers (Ubuntu 22.04, 24.04 and 26.04, Debian 12 and 13; as root):
  kernel modules   overlay, br_netfilter, now and at every boot
  sysctl           net.ipv4.ip_forward and net.bridge.bridge-nf-call-ip(6)tables = 1;
                   inotify's limits raised to 8192 instances and 524288 watches; where AppArmor would deny signals
                   within containers, kernel.apparmor_restrict_unprivileged_unconfined = 0
  runtime          containerd (the default) or CRI-O, with systemd as cgroup driver, enabled. One that is installed
                   already, for example by Docker, is used, and its configuration keeps its other settings

  --from           distribution: its own package (containerd's default); project: the package repository of
                   Docker (containerd.io) or of CRI-O (its default: the distributions have none).
                   Future kubelets will need containerd 2, which Docker's repository has.
  --version        the minor of Kubernetes: v1.36. CRI-O has the same one; both runtimes are given its sandbox
                   image, where kcluster is installed to name it
  --sandbox-image  the image that every pod's sandbox is made from, for example of a registry of your own;
                   without it and --version the runtime keeps its default
  --ipv6           also forward IPv6, for a cluster with IPv6 addresses
  --dry-run        say what would be done, change nothing

It can be run again at any time and changes only what is missing."
# shellcheck source=scripts/node/setup-common.sh
. "$(dirname "$0")/setup-common.sh"

runtime=containerd from='' version='' sandbox='' ipv6=''

read_words() {
  while [ $# -gt 0 ]; do
    case $1 in
      containerd | cri-o) runtime=$1 ;;
      --from) from=${2:-} && shift ;;
      --version) version=${2:-} && shift ;;
      --sandbox-image) sandbox=${2:-} && shift ;;
      --ipv6) ipv6=1 ;;
      --dry-run) dry_run=1 ;;
      -h | --help) echo "$usage" && exit 0 ;;
      *) fail "unknown argument $1" "setup-container.sh --help" 3 ;;
    esac
    shift || fail "a value is missing" "setup-container.sh --help" 3
  done
}

check_words() {
  case $runtime/$from in
    containerd/) from=distribution ;;
    cri-o/) from=project ;;
    containerd/distribution | containerd/project | cri-o/project) ;;
    cri-o/distribution) fail "the distributions have no CRI-O" "remove --from to use the CRI-O project's packages" 3 ;;
    *) fail "--from $from is neither distribution nor project" "setup-container.sh --help" 3 ;;
  esac
  if [ "$runtime" = cri-o ] && [[ ! $version =~ ^v1\.[0-9]+$ ]]; then
    fail "CRI-O needs a --version such as v1.36, not \"$version\"" "specify the Kubernetes minor version you are installing" 3
  fi
  if [ -n "$version" ] && [[ ! $version =~ ^v1\.[0-9]+$ ]]; then
    fail "--version must be a minor version such as v1.36, not \"$version\"" "specify the Kubernetes minor version you are installing" 3
  fi
  if [ -n "$sandbox" ] && [[ ! $sandbox =~ ^[a-zA-Z0-9][a-zA-Z0-9._:/@-]*$ ]]; then
    fail "--sandbox-image \"$sandbox\" is not a valid image name" "use one such as registry.k8s.io/pause:3.10.2" 3
  fi
}

find_sandbox() {
  if [ -z "$sandbox" ] && [ -n "$version" ]; then
    sandbox=$(kcluster config images list --kubernetes-version "$version.0" 2>/dev/null | grep -m 1 /pause:) || true
  fi
  if [ -z "$sandbox" ]; then
    echo "$runtime keeps its own sandbox image; \`kcluster preflight\` says whether it is the right one"
  fi
}

# A module that is built into the kernel does not always show in /sys/module.
module_loaded() { # MODULE
  [ -d "/sys/module/$1" ] && return
  case $1 in
    overlay) grep -qw overlay /proc/filesystems ;;
    br_netfilter) [ -d /proc/sys/net/bridge ] ;;
  esac
}

load_modules() {
  printf '%s\n' overlay br_netfilter | put /etc/modules-load.d/kubernetes.conf || true
  local module
  for module in overlay br_netfilter; do
    if ! module_loaded "$module"; then
      change modprobe "$module" || fail "the kernel has no module $module" "install the distribution's own kernel"
    fi
  done
}

settings_hold() { # SETTINGS
  local name value
  while read -r name _ value; do
    [[ $name == */* ]] || name=${name//.//}
    [ "$(cat "/proc/sys/$name" 2>/dev/null)" = "$value" ] || return 1
  done <<<"$1"
}

apply_settings() { # FILE SETTINGS REMEDY
  if put "$1" <<<"$2" || ! settings_hold "$2"; then
    change sysctl --quiet --load="$1" || fail "the kernel rejected $1" "$3"
  fi
}

forward_ipv4() {
  apply_settings /etc/sysctl.d/99-kubernetes.conf "net.bridge.bridge-nf-call-iptables = 1
net.bridge.bridge-nf-call-ip6tables = 1
net.ipv4.ip_forward = 1" "load br_netfilter: modprobe br_netfilter"
}

# A node with 30 pods can use up the kernel's 128 instances. A higher limit stays. In a container, the host sets them.
raise_inotify_limits() {
  local name wanted settings=''
  [ -n "$dry_run" ] || [ -w /proc/sys/fs/inotify/max_user_instances ] || return 0
  for name in max_user_instances=8192 max_user_watches=524288; do
    wanted=${name#*=} name=${name%=*}
    [ "$(cat "/proc/sys/fs/inotify/$name")" -gt "$wanted" ] || settings+="fs.inotify.$name = $wanted"$'\n'
  done
  [ -z "$settings" ] ||
    apply_settings /etc/sysctl.d/60-kubernetes-inotify.conf "${settings%$'\n'}" "set these limits on the host"
}

# With this restriction Ubuntu's newer kernels add "//&unconfined" to a container's AppArmor label, and the runtime's
# profile allows signals only to the plain label. containerd 2.4.3 allows both.
allow_signals_in_containers() {
  local name=kernel.apparmor_restrict_unprivileged_unconfined installed_version
  settings_hold "$name = 1" || return 0
  if [ "$runtime" = containerd ] && read -r _ _ installed_version _ < <(containerd --version 2>/dev/null) &&
    dpkg --compare-versions "${installed_version#v}" ge 2.4.3; then
    return 0
  fi
  apply_settings /etc/sysctl.d/60-kubernetes-apparmor.conf "$name = 0" "set it by hand: sysctl $name=0"
}

# A host that forwards ignores router advertisements unless accept_ra is 2, and would lose its default route.
forward_ipv6() {
  local interface settings=''
  for interface in $(ip -6 route show default proto ra 2>/dev/null | sed -nE 's/.*\bdev (\S+).*/\1/p' | sort -u); do
    if [ "$(cat "/proc/sys/net/ipv6/conf/$interface/accept_ra")" != 0 ]; then # 0: a network manager handles them
      settings+="net/ipv6/conf/$interface/accept_ra = 2"$'\n'
    fi
  done
  apply_settings /etc/sysctl.d/99-kubernetes-ipv6.conf "${settings}net.ipv6.conf.all.forwarding = 1
net.ipv6.conf.default.forwarding = 1" "enable IPv6: remove ipv6.disable=1 from the kernel's command line"
}

# The distribution's package would replace Docker's containerd.io, and remove Docker with it.
install_containerd() {
  if [ "$from" = distribution ]; then
    command -v containerd >/dev/null || install_packages "$(containerd_package)"
  elif ! installed containerd.io; then
    add_repository docker
    install_packages containerd.io
  fi
}

containerd_config=/etc/containerd/config.toml

# Whether the file holds anything but a package's own settings and the line that switches CRI off.
has_own_settings() {
  [ -f $containerd_config ] || return 1
  local sum
  read -r sum _ < <(md5sum <$containerd_config)
  [[ $(dpkg-query -W -f '${Conffiles}' containerd containerd.io 2>/dev/null) != *" $containerd_config $sum"* ]] &&
    enable_cri <$containerd_config | grep -vE '^\s*(#.*|version\s*=.*|disabled_plugins\s*=\s*\[\s*\]\s*)?$' >/dev/null
}

# Filters a configuration: removes CRI from disabled_plugins, a list that may span several lines.
enable_cri() {
  awk '/^[ \t]*disabled_plugins[ \t]*=/ { inside = 1 }
    inside { gsub(/["\047](cri|io\.containerd\.(grpc\.v1\.cri|cri\.v1\.[a-z]+))["\047][ \t]*,?[ \t]*/, "") }
    inside && /\]/ { inside = 0 }
    { print }'
}

# What containerd would run with, defaults and imported files included.
effective_config() { # TEXT
  local file status=0
  # beside the real file, for imports with relative paths
  if [ -z "$dry_run" ] && [ -d "${containerd_config%/*}" ]; then
    file=$(mktemp "${containerd_config%/*}/.kcluster-XXXXXX")
  else
    file=$(mktemp)
  fi
  printf '%s\n' "$1" >"$file"
  containerd --config "$file" config dump 2>&1 || status=$?
  rm "$file"
  return $status
}

# Sets `config` to what Kubernetes needs of it. The tables have other names in each version of the format.
edit_containerd_config() {
  local cri='plugins."io.containerd.cri.v1.runtime"' images='plugins."io.containerd.cri.v1.images".pinned_images'
  local sandbox_key=sandbox effective handler
  config=$(enable_cri <<<"$config")
  # containerd 2 ignores CRI's settings in a file without a version; one that names no plugin means the same in version 2
  if ! grep -qE '^\s*(version\s*=|\[+\s*plugins|(disabled|required)_plugins\s*=\s*\[\s*([^] ]|$))' <<<"$config"; then
    config="version = 2"$'\n'$config
  fi
  case $(sed -nE '/^\s*\[/q; s/^\s*version\s*=\s*([0-9]+).*/\1/p' <<<"$config") in
    '' | 1) cri=plugins.cri images=plugins.cri sandbox_key=sandbox_image ;;
    2) cri='plugins."io.containerd.grpc.v1.cri"' images=$cri sandbox_key=sandbox_image ;;
  esac
  effective=$(effective_config "$config") ||
    fail "containerd cannot read $containerd_config:"$'\n'"$(last_lines "$effective")" "correct the file, or move it away"
  handler=$(sed -nE "s/^\\s*default_runtime_name = ['\"](.+)['\"]/\\1/p" <<<"$effective")
  # containerd 1 forgets the default runtime_type as soon as the file mentions the runtime
  config=$(set_key "$cri.containerd.runtimes.${handler:-runc}" runtime_type '"io.containerd.runc.v2"' keep <<<"$config" |
    set_key "$cri.containerd.runtimes.${handler:-runc}.options" SystemdCgroup true)
  # Debian looks for plugins where its own package has them; pkgs.k8s.io, Calico and flannel install theirs elsewhere.
  if ! grep -qE '^\s*bin_dirs? = .*/opt/cni/bin' <<<"$effective"; then
    if grep -qE '^\s*bin_dirs\s*=\s*\[.*/' <<<"$config"; then
      config=$(sed -E 's,^(\s*bin_dirs\s*=\s*\[),\1"/opt/cni/bin"\, ,' <<<"$config")
    elif grep -qE '^\s*bin_dirs? = .*/usr/lib/cni' <<<"$effective"; then
      config=$(set_key "$cri.cni" bin_dir '"/opt/cni/bin"' <<<"$config")
    fi
  fi
  [ -z "$sandbox" ] || config=$(set_key "$images" $sandbox_key "\"$sandbox\"" <<<"$config")
  if ! effective=$(effective_config "$config") || ! grep -q '^ *SystemdCgroup = true' <<<"$effective"; then
    fail "cannot set SystemdCgroup = true in $containerd_config; the file was not changed" \
      "set it by hand, in that file or in the one it imports: \`containerd config dump\` shows the result"
  fi
}

# Returns 1 if the file is as it should be. A dry run does not print it: it may hold the passwords of registries.
configure_containerd() {
  local config
  if [ -n "$dry_run" ] && ! command -v containerd >/dev/null; then
    echo "would write $containerd_config: containerd's defaults with SystemdCgroup = true"
    return 0
  fi
  if has_own_settings; then
    config=$(cat $containerd_config)
  else
    config=$(containerd config default) ||
      fail "containerd did not print its default configuration" "containerd config default"
  fi
  edit_containerd_config
  [ "$config" != "$(cat $containerd_config 2>/dev/null)" ] || return 1
  if [ -n "$dry_run" ]; then
    echo "would edit $containerd_config: CRI, the cgroup driver, the CNI plugins' directory, the sandbox image"
    return 0
  fi
  if [ -f $containerd_config ] && [ ! -f $containerd_config.before-kcluster ]; then
    change cp -p $containerd_config $containerd_config.before-kcluster || exit
  fi
  put $containerd_config <<<"$config"
}

# Also true when an earlier run was interrupted between the edit and the restart.
started_before() { # UNIT FILE
  local started
  started=$(systemctl show --timestamp=us+utc --property=ExecMainStartTimestamp --value "$1" 2>/dev/null) &&
    [ -n "$started" ] && [ -n "$(find "$2" -newermt "$started" ! -newermt now 2>/dev/null)" ]
}

run_unit() { # UNIT start|restart
  if [ "$2" = restart ] || ! systemctl --quiet is-active "$1" 2>/dev/null; then
    change systemctl "$2" "$1" ||
      fail "$1 does not start:"$'\n'"$(last_lines "$(journalctl -q -u "$1" -n 8 -o cat)")" "journalctl -u $1"
  fi
}

set_up_containerd() {
  local action=start
  install_containerd
  enable_unit containerd.service
  if configure_containerd || started_before containerd.service $containerd_config; then action=restart; fi
  run_unit containerd.service $action
}

set_crio_sandbox() {
  [ -n "$sandbox" ] && printf '[crio.image]\npause_image = "%s"\n' "$sandbox" |
    put /etc/crio/crio.conf.d/99-sandbox-image.conf
}

# systemd is CRI-O's own default as cgroup driver.
set_up_crio() {
  local action=start
  if ! command -v crio >/dev/null; then
    add_repository cri-o "$version"
    installed cri-o || apt_install "cri-o${bundled:+=${version#v}.*}" # a bundle may have several minor versions
  fi
  enable_unit crio.service
  if set_crio_sandbox; then action=restart; fi
  run_unit crio.service $action
}

# Without this file crictl tries one socket after the other, with a warning for each.
configure_crictl() { # SOCKET
  [ -e /etc/crictl.yaml ] || put /etc/crictl.yaml <<<"runtime-endpoint: unix://$1"
}

mention_other_runtime() { # SOCKET OTHER-SOCKET OTHER-UNIT
  if [ -S "$2" ]; then
    warn "$3 runs here, too. Either pass --cri-socket unix://$1 to kcluster init and join, or, if nothing such as Docker \
needs it: systemctl disable --now $3"
  fi
}

containerd_socket=/run/containerd/containerd.sock crio_socket=/run/crio/crio.sock

read_words "$@"
check_words
require_system
load_modules
forward_ipv4
raise_inotify_limits
[ -z "$ipv6" ] || forward_ipv6
find_sandbox
if [ "$runtime" = containerd ]; then
  set_up_containerd
  configure_crictl $containerd_socket
  mention_other_runtime $containerd_socket $crio_socket crio
else
  set_up_crio
  configure_crictl $crio_socket
  mention_other_runtime $crio_socket $containerd_socket containerd
fi
allow_signals_in_containers
say_ready "$runtime is"
