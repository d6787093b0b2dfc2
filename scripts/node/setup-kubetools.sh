#!/usr/bin/env bash
usage="usage: setup-kubetools.sh VERSION [--keep-swap] [--only-kubectl] [--download-only] [--reinstall] [--check]
                          [--dry-run]

Installs kubelet, kubectl and crictl from pkgs.k8s.io, or from the mirror that apt's sources already name (Ubuntu 22.04,
24.04 and 26.04, Debian 12 and 13; as root):
  VERSION          v1.36 (its newest patch) or v1.36.3 (that one), newer or older than what is installed
  swap             switched off, now and at every boot: the kubelet does not start with it
  iptables         from the distribution, if it is missing: host ports and kcluster's restarts of API servers need it
  hold             kubelet and kubectl stay at their version until a cluster's upgrade moves them

  --keep-swap      leave swap on, for a kubelet with failSwapOn: false
  --only-kubectl   install nothing but kubectl, for the computer from which you manage a cluster
  --download-only  only fetch the packages into apt's cache, so that a drained node need not wait for them
  --reinstall      install the packages even if dpkg lists them, as after a program was deleted
  --check          only check that the repository has the packages; change nothing
  --dry-run        say what would be done, change nothing

On a node of a cluster it adds only iptables, and changes the version of the kubelet, and of kubectl if that is installed;
swap and apt's sources stay as they are, and any system with apt will do. It can be run again at any time. kcluster comes
as its own package."
# shellcheck source=scripts/node/setup-common.sh
declare -F fail >/dev/null || . "$(dirname "$0")/setup-common.sh" # `kcluster apply` may send both as one text

version=
keep_swap=
only_kubectl=
download_only=
reinstall=
tools=(kubelet kubectl)

read_words() {
  local word
  for word in "$@"; do
    case $word in
      --dry-run) dry_run=1 ;;
      --keep-swap) keep_swap=1 ;;
      --only-kubectl) only_kubectl=1 ;;
      --download-only) download_only=1 ;;
      --reinstall) reinstall=1 ;;
      --check) download_only=1 checking=1 ;;
      -h | --help) echo "$usage" && exit 0 ;;
      -*) fail "unknown flag $word" "setup-kubetools.sh --help" 3 ;;
      *) [ -z "$version" ] || fail "one VERSION, not also $word" "setup-kubetools.sh --help" 3
        version=v${word#v} ;;
    esac
  done
  if [[ ! $version =~ ^v1\.[0-9]+(\.[0-9]+)?$ ]]; then
    fail "VERSION must look like v1.36 or v1.36.3, not \"${version#v}\"" "setup-kubetools.sh --help" 3
  fi
}

swap_drop_in=/etc/systemd/system/kubelet.service.d/05-swap-off.conf

# Any program can switch swap on at boot. So the known services are disabled, and the kubelet's unit handles the rest.
keep_swap_off() {
  local unit
  for unit in dphys-swapfile zramswap zram-config swapspace armbian-zram-config; do
    if [ "$(systemctl is-enabled $unit.service 2>/dev/null)" = enabled ]; then change systemctl disable $unit.service; fi
  done
  [ "$(wc -l </proc/swaps)" -gt 1 ] || return 0
  put $swap_drop_in <<'END' || return 0
# The kubelet does not start with swap, unless its configuration or a flag allows that.
[Service]
ExecStartPre=-/bin/sh -c "grep -Eqsi '^[^#]*fail-?swap-?on[=: ]+.?false' /var/lib/kubelet/config.yaml /var/lib/kubelet/kubeadm-flags.env /etc/default/kubelet || swapoff --all"
TimeoutStartSec=10min
END
  change systemctl daemon-reload
}

allow_swap() {
  [ -e $swap_drop_in ] || return 0
  change rm $swap_drop_in
  change systemctl daemon-reload
}

# Units cover what /etc/fstab does not name: partitions that systemd finds by itself, swap on zram.
swap_off() {
  local unit
  keep_swap_off
  if grep -Eq '^[^#[:space:]]+[[:space:]]+[^[:space:]]+[[:space:]]+swap[[:space:]]' /etc/fstab 2>/dev/null; then
    sed -E 's/^([^#[:space:]]+[[:space:]]+[^[:space:]]+[[:space:]]+swap[[:space:]].*)$/# off for the kubelet: \1/' \
      /etc/fstab | put /etc/fstab
  fi
  for unit in $(systemctl list-units --type=swap --state=active --plain --no-legend 2>/dev/null | cut -d ' ' -f 1); do
    change systemctl mask "$unit"
  done
  if [ "$(wc -l </proc/swaps)" -gt 1 ]; then
    change swapoff --all ||
      fail "swap cannot be switched off" "free memory first: \`free -h\` shows how much is swapped"
  fi
}

# What apt calls the version: "kubelet=1.36.3-*"; of a minor alone "kubelet=1.36.*", which is its newest patch.
wanted() {
  local tool
  for tool in "${tools[@]}"; do
    if [[ $version == v*.*.* ]]; then echo "$tool=${version#v}-*"; else echo "$tool=${version#v}.*"; fi
  done
}

# Never true of a minor alone: only the repository knows its newest patch.
up_to_date() {
  local tool
  for tool in "${tools[@]}"; do
    installed "$tool" && [[ $(dpkg-query -W -f '${Version}' "$tool") == "${version#v}"-* ]] || return 1
  done
}

add_kubernetes_repository() {
  add_repository kubernetes "$(cut -d . -f 1-2 <<<"$version")"
}

# Without `apt-get update`, and without the network.
install_downloaded() { # PACKAGE...
  local updated=1
  compgen -G "/var/cache/apt/archives/kubelet_${version#v}-*.deb" >/dev/null && try_install --no-download "$@"
}

install_tools() {
  local packages=()
  if [ -n "$reinstall" ] || ! up_to_date; then
    add_kubernetes_repository
    mapfile -t packages < <(wanted)
    [ -z "$reinstall" ] || packages+=(--reinstall)
  fi
  if [ -z "$only_kubectl" ] && is_iptables_due; then packages+=(iptables); fi
  if [ ${#packages[@]} = 0 ]; then
    return
  elif [ -n "$checking" ]; then
    apt_install "${packages[@]}" --simulate
  elif [ -n "$download_only" ]; then
    apt_install "${packages[@]}" --download-only
  else
    install_downloaded "${packages[@]}" || apt_install "${packages[@]}"
  fi
}

# kcluster's remedies name it, but a cluster works without it.
install_crictl() {
  if ! command -v crictl >/dev/null; then
    add_kubernetes_repository
    try_install cri-tools || warn "crictl is not installed:"$'\n'"$(last_lines "$apt_said")"
  fi
}

read_words "$@"
if [ -n "$only_kubectl" ]; then
  require_apt
  tools=(kubectl)
  install_tools
  say_ready "kubectl $version is"
  exit
fi
if [ -e /etc/kubernetes/kubelet.conf ]; then require_apt; else require_system; fi
if [ -e /etc/kubernetes/kubelet.conf ] || [ -n "$download_only" ]; then
  [ ! -e /etc/kubernetes/kubelet.conf ] || installed kubectl || tools=(kubelet)
  use_private_sources
  install_tools
  [ -z "$download_only" ] || exit 0
else
  if [ -n "$keep_swap" ]; then allow_swap; else swap_off; fi
  install_tools
  install_crictl
  hold_runtime
fi
if [ -n "$bundled" ] && ! in_bundle iptables && ! command -v iptables >/dev/null; then
  warn "the bundle lacks iptables; one that this kcluster creates has it"
fi
hold_packages "${tools[@]}"
enable_unit kubelet.service
if [ ${#tools[@]} = 1 ]; then say_ready "kubelet $version is"; else say_ready "kubelet and kubectl $version are"; fi
