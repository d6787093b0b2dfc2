# shellcheck shell=bash
# Lets apt work out a bundle's packages. kcluster runs this after the text of setup-common.sh.
#
#   resolve DIRECTORY ID CODENAME ARCHITECTURE KEYRING [--mirror ORIGIN MIRROR]... REQUEST...
#       On the computer that creates a bundle, as any user. It finds all that an empty system would need, and leaves
#       "NAME VERSION SIZE SHA256 URL" for each package in DIRECTORY/files, and their descriptions in DIRECTORY/controls.
#   needed REQUEST...
#       On a machine, with KCLUSTER_PACKAGES. It prints "file SHA256" for each package that the machine lacks, and
#       "missing REQUEST REASON" for what the bundle cannot install there. If the machine's own packages are the
#       cause, it prints "broken REASON" instead, and it fails if its holds or apt's settings are. It changes nothing.
#
# A request is a package's name, or kubelet:1.36.3, cri-o:1.36, or containerd:2.0 for at least that version.
# shellcheck source=scripts/node/setup-common.sh
declare -F fail >/dev/null || . "$(dirname "$0")/setup-common.sh"

mirrors=()

# Leaves the files in `apt_said`.
list_files() { # PACKAGE...
  apt_get install -y --print-uris --no-install-recommends --allow-downgrades --allow-change-held-packages \
    -o Acquire::ForceHash=SHA256 "$@" >/dev/null
}

# What the set-up scripts will ask apt for on this machine.
list_needed() { # REQUEST
  local version=${1#*:} packages name
  case $1 in
    kubelet:*)
      packages=("kubelet=$version-*")
      if [ ! -e /etc/kubernetes/kubelet.conf ] || installed kubectl; then packages+=("kubectl=$version-*"); fi
      if [ ! -e /etc/kubernetes/kubelet.conf ] && ! command -v crictl >/dev/null; then packages+=(cri-tools); fi
      if is_iptables_due; then packages+=(iptables); fi
      list_files --no-remove --reinstall "${packages[@]}"
      ;;
    containerd) list_files --no-remove --reinstall "$(containerd_package)" ;;
    # upgrade-runtime.sh judges what these two would remove.
    cri-o:*) list_files "cri-o=$version.*" ;;
    containerd:*)
      packages=(containerd.io)
      for name in containerd runc; do
        if installed $name; then packages+=("$name-"); fi
      done
      if ! installed containerd.io && has_version containerd "$version"; then packages=(containerd); fi
      list_files "${packages[@]}" && apt_said+=$'\n'"E: no containerd is new enough" && has_version "${packages[0]}" "$version"
      ;;
    *) list_files --no-remove --reinstall "$1" ;;
  esac
}

list_needed_with() { # REQUEST APT-OPTION...
  local bundle_options=("${bundle_options[@]}" "${@:2}")
  list_needed "$1"
}

# Of the packages on hold, prints those that apt has just listed. The set-up scripts move Kubernetes' own anyway.
listed_holds() {
  sed -nE "s/^'file:[^ ]+ ([^_ ]+)_.*/\1/p" <<<"$apt_said" | grep -xFf <(apt-mark "${bundle_options[@]}" showhold) |
    grep -vxE 'kubelet|kubectl' | xargs
}

# Fails if the request would succeed but for a decision on this machine.
refuse_holds_and_pins() { # REQUEST REASON
  local holds
  if list_needed_with "$1" --ignore-hold && holds=$(listed_holds); then
    fail "${1/:/ } needs another version of ${holds// /, }, which is on hold" \
      "a new bundle would not help; if the hold may go, run \`apt-mark unhold $holds\` there"
  fi
  if list_needed_with "$1" --ignore-hold -o Dir::Etc::Preferences=/dev/null -o Dir::Etc::PreferencesParts=/dev/null; then
    fail "apt's preferences forbid a package that ${1/:/ } needs: $2" \
      "a new bundle would not help; remove that pin from /etc/apt/preferences or /etc/apt/preferences.d there"
  fi
}

needed() {
  local request reason
  for request in "$@"; do
    if list_needed "$request"; then
      sed -nE "s,^'file:.*/([0-9a-f]{64})[.]deb' .*,file \\1,p" <<<"$apt_said"
      continue
    fi
    reason=$(sed -nE '/^E: |^ .*(Depends|Breaks|Conflicts):/p; /will be REMOVED/{N;p}' <<<"$apt_said" | tr -s ' \n' ' ')
    if apt_get check --simulate >/dev/null; then
      refuse_holds_and_pins "$request" "$reason"
      echo "missing $request $reason"
    elif [[ $apt_said =~ Unmet\ dependencies|dpkg\ was\ interrupted|needs\ to\ be\ reinstalled ]]; then
      echo "broken $reason"
    else
      fail "apt does not work there:"$'\n'"$(last_lines "$apt_said")" "a new bundle would not help; correct what apt reports"
    fi
  done
}

add_source() { # KEYRING URL SUITE...
  local url=$2 n
  for ((n = 0; n < ${#mirrors[@]}; n += 2)); do
    [[ $2 != "${mirrors[n]}"* ]] || url=${mirrors[n + 1]}${2#"${mirrors[n]}"}
  done
  echo "deb [signed-by=$1] $url ${*:3}" >>sources.list
}

add_distribution() { # KEYRING
  local url=http://archive.ubuntu.com/ubuntu suite
  if [ "$id" = debian ]; then
    add_source "$1" http://deb.debian.org/debian "$codename" main
    add_source "$1" http://deb.debian.org/debian "$codename-updates" main
    add_source "$1" http://deb.debian.org/debian-security "$codename-security" main
    return
  fi
  [ "$architecture" = amd64 ] || url=http://ports.ubuntu.com/ubuntu-ports
  for suite in "$codename" "$codename-updates" "$codename-security"; do
    add_source "$1" $url "$suite" main universe
  done
}

add_project() { # NAME [MINOR]
  local keyring=$PWD/$1${2:-}.asc suite=/
  ! grep -qF "$keyring" sources.list || return 0
  [ "$1" != docker ] || suite="$codename stable"
  refresh_key "$1" "${2:-}" "$keyring" any >/dev/null
  add_source "$keyring" "$(repository_url "$1" "${2:-}")" "$suite"
}

# An apt that knows nothing of this computer's: no source, setting, hook or installed package.
set_up_apt() {
  mkdir -p empty lists/partial cache/archives/partial
  : >status
  : >sources.list
  export APT_CONFIG=$PWD/apt.conf
  printf '%s "%s";\n' Dir::Etc "$PWD" Dir::Etc::Main apt.conf.none Dir::Etc::Parts empty Dir::Etc::SourceParts empty \
    Dir::Etc::PreferencesParts empty Dir::Etc::TrustedParts empty Dir::State "$PWD" Dir::State::status "$PWD/status" \
    Dir::Cache "$PWD/cache" APT::Architecture "$architecture" APT::Architectures:: "$architecture" \
    APT::Sandbox::User "$(id -un)" APT::Update::Error-Mode any APT::Get::Always-Include-Phased-Updates true \
    Acquire::Languages none Acquire::Retries 2 >apt.conf
  if [ -n "${CURL_CA_BUNDLE:-${SSL_CERT_FILE:-}}" ]; then
    printf 'Acquire::https::CAInfo "%s";\n' "${CURL_CA_BUNDLE:-$SSL_CERT_FILE}" >>apt.conf
  fi
}

update_lists() {
  apt_get update >/dev/null || fail "apt could not read the lists of packages:"$'\n'"$(last_lines "$(grep -E '^[EW]: ' <<<"$apt_said")")" \
    "$(expired_key_remedy "$apt_said" ||
      echo "check that this computer reaches those servers; the file can name a proxy, and bundle.aptMirrors")"
}

add_files() { # PACKAGE...
  local url file size sum version
  list_files "$@" || fail "apt cannot install $* on $id $codename:"$'\n'"$(last_lines "$(grep -E '^E: |Depends:' <<<"$apt_said")")" \
    "check that this version exists; intermediateVersions in the file chooses other patch releases"
  while read -r url file size sum; do
    version=$(cut -d _ -f 2 <<<"$file")
    printf '%s %b %s %s %s\n' "${file%%_*}" "${version//%/\\x}" "$size" "${sum#SHA256:}" "${url//\'/}"
  done < <(grep "^'" <<<"$apt_said") >>files
}

# A machine may have the distribution's containerd or Docker's, and only Docker's may be new enough.
add_containerd() { # OLDEST
  if ! has_version containerd "$1"; then
    add_project docker
    update_lists
    has_version containerd.io "$1" || fail "no repository has containerd $1 for $id $codename" "lower containerdVersion"
  elif ! (add_project docker && update_lists && has_version containerd.io "$1") 2>/dev/null; then
    sed -i '/docker[.]asc/d' sources.list
    return
  fi
  add_files containerd.io
}

# For a file that names no containerdVersion. Machines that already have the distribution's package keep it.
add_default_containerd() {
  local problem
  ! distributions_containerd_pins || return 0
  problem=$(add_containerd 2.0 2>&1) || fail "the containerd of $id $codename lets the kubelet delete pinned images, and \
Docker's cannot be had:"$'\n'"$(last_lines "$problem")" "correct that, or accept the risk with \`containerdVersion: \"1.6\"\` in the file"
}

resolve() {
  local id=$2 codename=$3 architecture=$4 keyring=$5 request version
  command -v apt-get >/dev/null || fail "a bundle's packages are chosen by apt, which this computer lacks" \
    "create the bundle on Debian or Ubuntu, or in a container of one" 3
  command -v curl >/dev/null || fail "curl is needed to fetch the keys of package repositories" "apt-get install curl" 3
  # shellcheck disable=SC2317 # repository_url calls it
  os_release() { echo "$id"; }
  unset KCLUSTER_PACKAGES
  bundled=''
  cd "$1" && shift 5
  while [ "$1" = --mirror ]; do mirrors+=("${2%/}" "${3%/}") && shift 3; done
  set_up_apt
  cp "$keyring" distribution.gpg
  add_distribution "$PWD/distribution.gpg"
  for request in "$@"; do
    version=v$(cut -d . -f 1-2 <<<"${request#*:}")
    case $request in
      kubelet:*) add_project kubernetes "$version" ;;
      cri-o:*) add_project cri-o "$version" ;;
    esac
  done
  update_lists
  : >files
  for request in "$@"; do
    version=${request#*:}
    case $request in
      kubelet:*) add_files "kubelet=$version-*" "kubectl=$version-*" cri-tools iptables ;;
      cri-o:*) add_files "cri-o=$version.*" ;;
      containerd:*) add_containerd "$version" ;;
      *) add_files "$request" ;;
    esac
  done
  if [[ " $* " == *" containerd "* && $* != *containerd:* ]]; then add_default_containerd; fi
  sort -u -k 1,2 -o files files
  awk '{ print $1 "=" $2 }' files | xargs apt-cache show >controls
}

case $1 in
  resolve | needed) "$@" ;;
esac
