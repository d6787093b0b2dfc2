# shellcheck shell=bash
# What the set-up scripts share: sourced, not run. Everything that changes the machine goes through `change` and `put`,
# which say what they do, and with --dry-run only say it.
set -euo pipefail

dry_run=
updated=
checking=         # with private sources: apt's lists and keys are private, too
apt_root=/etc/apt # where apt reads its sources; see use_private_sources
apt_said=         # the output of the last apt command
update_problems=  # the warnings and errors of the last `apt-get update`
key_remedy=       # for an expired key among those
newest_keys=      # the projects whose stored key is now the newest that they publish
lock_limit=600    # seconds; cloud-init and unattended-upgrades keep apt busy on a new machine
# An archive may replace these by another minor version, so they are held. src/status/findings/held_packages.cpp has them too.
runtime_packages=(containerd containerd.io cri-o runc crun kubernetes-cni containernetworking-plugins)
bundled=${KCLUSTER_PACKAGES:-} # a directory with a bundle's packages, which is then apt's only source

# The proxy that `kcluster apply` has set up, for apt and for downloading keys.
if [ -r /etc/kcluster/proxy.env ]; then
  set -a
  # shellcheck source=/dev/null
  . /etc/kcluster/proxy.env
  set +a
fi

fail() { # ERROR REMEDY [STATUS]
  echo "error: $1" >&2
  echo "  try: $2" >&2
  [ -z "${KCLUSTER_ERROR_FILE:-}" ] || printf '%s\0%s' "$1" "$2" >"$KCLUSTER_ERROR_FILE" # for kcluster apply
  exit "${3:-1}"
}

warn() { # TEXT
  echo "warning: $1" >&2
}

change() { # COMMAND...
  if [ -n "$dry_run" ]; then
    echo "would run: $*"
  else
    echo "running: $*"
    "$@"
  fi
}

# Writes what comes on stdin, unless it is there already; returns 1 then. A file that exists keeps its mode.
put() { # FILE
  local text
  text=$(cat)
  if [ -f "$1" ] && [ "$(cat "$1")" = "$text" ]; then
    return 1
  fi
  if [ -n "$dry_run" ]; then
    echo "would write $1:"
    printf '%s\n' "$text" | sed 's/^/    /'
    return 0
  fi
  printf '%s\n' "$text" | write_file "$1" || exit
}

write_file() { # FILE
  local target
  target=$(readlink -m "$1")
  echo "writing $1"
  (umask 022 && mkdir -p "${target%/*}" && umask 077 && cat >"$target.kcluster-new") &&
    chmod "$(stat -c %a "$target" 2>/dev/null || echo 644)" "$target.kcluster-new" &&
    mv "$target.kcluster-new" "$target" && return
  fail "cannot write $1" "check that its file system is writable and has free space"
}

os_release() { # KEY
  # shellcheck source=/dev/null
  (. /etc/os-release && echo "${!1:-}")
}

require_system() {
  local system
  system="$(os_release ID) $(os_release VERSION_ID)"
  case $system in
    "ubuntu 22.04" | "ubuntu 24.04" | "ubuntu 26.04" | "debian 12" | "debian 13") ;;
    *) fail "this is $system; supported are Ubuntu 22.04, 24.04 and 26.04, and Debian 12 and 13" \
      "install what --help names by hand, then let \`kcluster preflight\` check it" 3 ;;
  esac
  require_root
}

# A node that is set up already only gets other versions of its packages, which any system with apt can.
require_apt() {
  if ! command -v apt-get >/dev/null || ! command -v dpkg-query >/dev/null; then
    fail "this is $(os_release ID) $(os_release VERSION_ID), which has no apt" \
      "set \`install: nothing\`, install its packages yourself, and upgrade by one minor version at a time" 3
  fi
  require_root
}

require_root() {
  if [ -z "$dry_run" ] && [ "$(id -u)" -ne 0 ]; then
    fail "this script must run as root" "sudo $0, or --dry-run to see what it would do"
  fi
}

installed() { # PACKAGE
  dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null | grep -qx installed
}

# Runs apt-get or apt-mark, and again for as long as another program holds one of their locks. apt's own timeout covers
# only dpkg's lock, not those of the package lists and of the downloads.
run_apt() { # COMMAND...
  local status holder shown='' deadline=$((SECONDS + lock_limit))
  [ -z "$dry_run" ] || { echo "would run: $*" && return; }
  echo "running: $*"
  while true; do
    # needrestart would restart services of its own choice, also on a node of a running cluster
    apt_said=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 "$@" 2>&1 </dev/null) && status=0 || status=$?
    holder=$(grep -m 1 -E 'Could not get lock|lock was locked by' <<<"$apt_said") || true
    [ "$status" -ne 0 ] && [ -n "$holder" ] && [ "$SECONDS" -lt "$deadline" ] || return "$status"
    [ "$holder" = "$shown" ] || echo "waiting for another package manager, for up to $((lock_limit / 60)) minutes: ${holder#E: }"
    shown=$holder
    sleep 1
  done
}

# The last lines of a program's output, indented and without the passwords of URLs, for an error message.
last_lines() { # TEXT
  sed -E '/^\s*$/d; s,://[^/@ ]+@,://,g; s/^/    /' <<<"$1" | tail -n 12
}

# Prints a remedy if apt has rejected a project's repository for its expired key, in the words of gpgv or of sqv.
expired_key_remedy() { # OUTPUT
  local name url
  for name in kubernetes cri-o docker; do
    url=$(last_lines "$(grep -E 'EXPKEYSIG|Expired on' <<<"$1" | grep -E "$(repository_pattern $name)")" |
      grep -oE 'https?://[^ ]+' | sed -n 1p) || continue
    if [[ " $newest_keys " == *" $name "* ]]; then
      echo "the fault is with the repository $url, not with this machine: even the newest key that its project publishes has \
expired. Try again once the project has extended it; a bundle that was created earlier needs no key"
    else
      echo "the stored key of $url has expired, and was not renewed: get its current key from whoever runs that repository, \
and put it into the file that signed-by names in apt's sources"
    fi
    return
  done
  return 1
}

fail_apt() { # ERROR REMEDY
  local remedy=$2
  case $apt_said in
    *"Could not get lock"* | *"lock was locked by"*) remedy="wait until that program has ended, then run this again" ;;
    *"dpkg was interrupted"*) remedy="dpkg --configure -a" ;;
    *) if [[ $update_problems == *"Signature Packet v3"* ]]; then
      remedy="a repository has a version 3 signature, which this apt has rejected since 2026-02-01. Use a mirror that \
signs it anew; or copy /usr/share/apt/default-sequoia.config to /etc/crypto-policies/back-ends/apt-sequoia.config, and give \
signature.v3 a later date there"
    elif [ -n "$key_remedy" ]; then
      remedy=$key_remedy
    elif [[ $update_problems =~ resolv|[Cc]onnect|unreachable ]]; then
      remedy="make those servers reachable; in a Machines file, \`proxy\` names a proxy, and \`install: bundle\` needs no network"
    elif [ -n "$update_problems" ]; then
      remedy="fix what apt-get update reports above; $remedy"
    fi ;;
  esac
  fail "$1:"$'\n'"${update_problems:+$update_problems$'\n'}$(last_lines "$apt_said")" "$remedy"
}

# A repository that has nothing to do with Kubernetes may be broken, so only the installation decides.
update_package_lists() {
  [ -z "$updated$bundled" ] || return 0
  refresh_keys
  apt_get update || [[ $apt_said != *"Could not get lock"* ]] || fail_apt "apt-get update failed" ""
  # the line after an "Err:" has the reason, such as a 404 or an untrusted certificate
  update_problems=$(last_lines "$(sed -nE '/^Err:[0-9]+ http/{N;p}; /^[EW]: /p' <<<"$apt_said")")
  key_remedy=$(expired_key_remedy "$apt_said") || true
  [ -z "$update_problems" ] || warn "apt-get update reported problems:"$'\n'"$update_problems"
  updated=1
}

# With these apt reads no source, list or cache of the machine's, and leaves them as they are. It would fail on a default
# release that no source has.
bundle_options=(--with-source="$bundled/Packages" -o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null
  -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o APT::Sandbox::User=root -o APT::Default-Release=)

in_bundle() { # PACKAGE
  grep -qsxF "Package: $1" "$bundled/Packages"
}

has_version() { # PACKAGE OLDEST
  local version
  while read -r version; do
    if dpkg --compare-versions "${version#*:}" ge "$2"; then return 0; fi
  done < <(apt-cache ${bundled:+"${bundle_options[@]}"} show "$1" 2>/dev/null | sed -n 's/^Version: //p')
  return 1
}

# An older one lets the kubelet delete pinned images, which a machine without a registry cannot pull again.
distributions_containerd_pins() {
  has_version containerd 1.7.10
}

# The package for a machine that has no containerd. Docker's would remove the distribution's runc.
containerd_package() {
  if [ -n "$bundled" ] && in_bundle containerd.io && ! distributions_containerd_pins && ! installed runc; then
    echo containerd.io
  else
    echo containerd
  fi
}

# The kubelet's package only recommends iptables, so a bundle of kcluster 0.4 may lack it.
is_iptables_due() {
  ! installed iptables && ! command -v iptables >/dev/null && { [ -z "$bundled" ] || in_bundle iptables; }
}

apt_get() { # VERB ARGUMENT...
  local private=()
  [ "$apt_root" = /etc/apt ] || private=(-o "Dir::Etc::SourceList=$apt_root/sources.list"
    -o "Dir::Etc::SourceParts=$apt_root/sources.list.d" -o APT::Get::List-Cleanup=false)
  [ -z "$checking" ] || private+=(-o "Dir::State::Lists=$apt_root/lists" -o "Dir::Cache=$apt_root/cache")
  [ -z "$bundled" ] || private=("${bundle_options[@]}")
  run_apt apt-get "$1" -q "${private[@]}" "${@:2}"
}

# PACKAGE=VERSION as apt takes it. Configuration files that were prepared or edited stay as they are.
try_install() { # PACKAGE...
  update_package_lists
  apt_get install -y --no-install-recommends --allow-downgrades --allow-change-held-packages \
    -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"
}

apt_install() { # PACKAGE...
  try_install "$@" || fail_apt "apt-get could not install $*" "\`apt-cache policy ${1%%=*}\` lists the available versions"
}

# Installs those that are missing.
install_packages() { # PACKAGE...
  local package missing=()
  for package in "$@"; do
    installed "$package" || missing+=("$package")
  done
  if [ ${#missing[@]} -gt 0 ]; then
    apt_install "${missing[@]}"
  fi
}

# Installs from files alone: apt would prefer a source's package of the same version.
install_files() { # FILE|OPTION...
  run_apt apt-get install -q -y "${bundle_options[@]:1}" --no-install-recommends --allow-downgrades --allow-change-held-packages \
    -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold "$@"
}

configure_pending_packages() {
  run_apt dpkg --force-confdef --force-confold --configure -a || true
}

hold_packages() { # PACKAGE...
  local name held
  held=$(apt-mark showhold)
  for name in "$@"; do
    grep -qxF "$name" <<<"$held" || run_apt apt-mark hold "$name" || fail_apt "apt-mark could not hold $name" "apt-mark hold $name"
  done
}

hold_runtime() {
  local names
  mapfile -t names < <(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "${runtime_packages[@]}" 2>/dev/null | sed -n 's/^installed //p')
  hold_packages "${names[@]}"
}

# Prints "PATH<tab>WHERE IT IS" for each of a package's files that exists. A link with files below it, such as /bin, stands
# for a directory of the package, and is left out.
packaged_files() { # PACKAGE
  local name place
  LC_ALL=C dpkg-query --listfiles "$1" | awk '
    /^\// { names[++count] = places[count] = $0; sub(/\/[^\/]*$/, ""); has_files[$0] }
    /^(locally )?diverted / { sub(/^[^:]*: /, ""); places[count] = $0 }
    END { for (n = 1; n <= count; n++) if (!(names[n] in has_files) && names[n] != "/.") print names[n] "\t" places[n] }' |
    while IFS=$'\t' read -r name place; do
      if [[ -e $place || -L $place ]]; then printf '%s\t%s\n' "$name" "$place"; fi
    done
}

# Prints the package's configuration files that are as it has brought them.
unedited_conffiles() { # PACKAGE
  dpkg-query -W -f '${Conffiles}\n' "$1" | sed -nE 's/^ (.*) ([0-9a-f]{32})$/\2  \1/p' |
    { LC_ALL=C md5sum --check 2>/dev/null || true; } | sed -n 's/: OK$//p'
}

# Packs an installed package into DIRECTORY/PACKAGE.deb, because its repository may no longer have it. It leaves out edited
# configuration files: dpkg would take them for the originals, and replace them the next time.
save_package() { # PACKAGE DIRECTORY
  local root=$2/root files=$2/files name place
  install -d -m 755 "$root" "$root/DEBIAN"
  unedited_conffiles "$1" >"$2/unedited"
  dpkg-query -W -f '${Conffiles}\n' "$1" | sed -nE 's/^ (.*) ([0-9a-f]{32}|newconffile)( .*)?$/\1/p' |
    { grep -vxFf "$2/unedited" || true; } >"$2/left-out"
  packaged_files "$1" | awk -F '\t' 'FILENAME != "-" { out[$0]; next } !($1 in out)' "$2/left-out" - >"$files"
  awk -F '\t' '$1 == $2 { print "." $1 }' "$files" |
    tar -C / -c --no-recursion --hard-dereference --verbatim-files-from --files-from - | tar -C "$root" -xp
  while IFS=$'\t' read -r name place; do
    mkdir -p "$root${name%/*}" && cp -a "$place" "$root$name"
  done < <(awk -F '\t' '$1 != $2' "$files")
  awk -F '\t' 'FILENAME == ARGV[1] { unedited[$0]; next } $1 in unedited { print $1 }' "$2/unedited" "$files" >"$root/DEBIAN/conffiles"
  for name in $(dpkg-query --control-list "$1"); do
    dpkg-query --control-show "$1" "$name" >"$root/DEBIAN/$name"
    [[ ! $name =~ ^((pre|post)(inst|rm)|config)$ ]] || chmod 755 "$root/DEBIAN/$name"
  done
  dpkg-query --status "$1" | awk '/^[^ ]/ { skip = /^(Status|Conffiles|Config-Version|Triggers-[A-Za-z]*):/ } !skip' >"$root/DEBIAN/control"
  dpkg-deb -Znone --build "$root" "$2/${1/:/_}.deb" >/dev/null
  rm -r --one-file-system "$root" "$files" "$2/unedited" "$2/left-out"
}

# The next three serve the key `packages` of a Machines file.
print_lacking() { # PACKAGE...
  local package present
  require_apt
  present=$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides} \n' | tr , ' ' | grep '^installed ')
  for package in "$@"; do
    [[ $present == *" $package "* ]] || echo "$package"
  done
}

install_listed() { # PACKAGE... [--simulate]
  try_install --no-remove -o APT::Cmd::Pattern-Only=true "$@" ||
    fail_apt "apt-get cannot install the file's packages" "correct \`packages\`; if one conflicts with an installed package, remove that first"
}

check_listed() { # PACKAGE...
  checking=1
  use_private_sources
  install_listed "$@" --simulate
}

# Where a project publishes its packages.
repository_url() { # NAME MINOR
  case $1 in
    kubernetes) echo "https://pkgs.k8s.io/core:/stable:/$2/deb/" ;;
    cri-o) echo "https://download.opensuse.org/repositories/isv:/cri-o:/stable:/$2/deb/" ;;
    docker) echo "https://download.docker.com/linux/$(os_release ID)" ;;
  esac
}

key_url() { # NAME MINOR
  if [ "$1" = docker ]; then echo "$(repository_url "$@")/gpg"; else echo "$(repository_url "$@")Release.key"; fi
}

# Matches the lines of apt's sources that name this repository, at the project or at a mirror.
repository_pattern() { # NAME
  case $1 in
    kubernetes) echo '^[^#]*core:?/stable:?/v1[.]' ;;
    cri-o) echo '^[^#]*cri-o:?/stable:?/v1[.]' ;;
    docker) echo '^[^#]*(download[.]docker[.]com|docker-ce)/linux' ;;
  esac
}

# Comments out the sources that name an earlier home of that project's packages, which has no newer ones or is gone.
disable_ended_sources() { # NAME MINOR
  local ended file
  case $1 in
    kubernetes) ended=kubernetes-xenial ;;
    cri-o) ended='addons:/cri-o|kubic:.*cri-o' ;;
    *) return 0 ;;
  esac
  for file in "$apt_root"/sources.list "$apt_root"/sources.list.d/*.{list,sources}; do
    grep -qsE "^[^#]*($ended)" "$file" || continue
    warn "/etc/apt${file#"$apt_root"} names a repository that has ended; its successor is $(repository_url "$1" "$2")"
    if [[ $file == *.sources ]]; then
      awk -v RS= -v ORS='\n\n' -v ended="(^|\n)[^#\n]*($ended)" '$0 ~ ended { gsub(/\n/, "\n# "); $0 = "# " $0 } 1' "$file"
    else
      sed -E "\\,^[^#]*($ended),s/^/# /" "$file"
    fi | put "$file"
    updated=
  done
}

# The file among apt's sources that has this repository, whoever wrote it; nothing if there is none.
source_file() { # NAME
  {
    grep -lsE "$(repository_pattern "$1")" "$apt_root"/sources.list "$apt_root"/sources.list.d/*.{list,sources}
    grep -lsE '^ *(deb |URIs:)' "$apt_root/sources.list.d/$1".{list,sources}
  } | sed -n 1p || true
}

# Makes the packages of that minor version available. A source that is there keeps its server, options and keyring.
add_repository() { # NAME [MINOR]
  local name=$1 minor=${2:-} file lines keyring suite=/
  [ -z "$bundled" ] || return 0
  disable_ended_sources "$name" "$minor"
  file=$(source_file "$name")
  if [ -z "$file" ]; then
    [ -n "$checking" ] || install_packages ca-certificates curl
    [ "$name" != docker ] || suite="$(os_release VERSION_CODENAME) stable"
    keyring=/etc/apt/keyrings/$name.asc
    [ -z "$checking" ] || keyring=$(private_keyring "$keyring")
    refresh_key "$name" "$minor" "$keyring" any
    file=$apt_root/sources.list.d/$name.list
    { grep -s '^ *#' "$file" || true; echo "deb [signed-by=$keyring] $(repository_url "$name" "$minor") $suite"; } | put "$file"
    updated=
  elif [ -n "$minor" ]; then
    lines=$(repository_pattern "$name")
    grep -qE "$lines" "$file" || lines='^[^#]*://'
    if ! grep -E "$lines" "$file" | grep -wF "$minor" >/dev/null &&
      sed -E "\\,$lines,s/\\bv1[.][0-9]+\\b/$minor/" "$file" | put "$file"; then
      updated=
    fi
  fi
}

# From here on, apt reads a copy of its sources, and only the copy is changed.
use_private_sources() {
  private_sources=$(mktemp -d)
  trap 'rm -r "$private_sources"' EXIT
  apt_root=$private_sources
  mkdir "$apt_root/sources.list.d"
  touch "$apt_root/sources.list"
  cp /etc/apt/sources.list "$apt_root" 2>/dev/null || true
  cp /etc/apt/sources.list.d/*.{list,sources} "$apt_root/sources.list.d" 2>/dev/null || true
  [ -n "$checking" ] || return 0
  chmod 755 "$apt_root" # apt downloads as another user
  mkdir -p "$apt_root/lists/partial" "$apt_root/cache/archives/partial"
  find /var/lib/apt/lists -maxdepth 1 -type f -exec cp -p -t "$apt_root/lists" {} +
}

# Prints the path of the copy that a check uses instead. The stored key still serves if it cannot be downloaded again.
private_keyring() { # KEYRING
  cp "$1" "$apt_root" 2>/dev/null || true
  echo "$apt_root/${1##*/}"
}

# The projects extend the lifetime of their keys, so a stored copy expires although the key does not. One expired key
# breaks `apt-get update` for everything.
refresh_keys() {
  local name file entry keyring minor accept
  command -v curl >/dev/null || return 0
  for name in kubernetes cri-o docker; do
    file=$(source_file "$name")
    [ -n "$file" ] || continue
    entry=$(grep -v '^ *#' "$file")
    [[ $file == *.sources ]] || entry=$(grep -E "$(repository_pattern "$name")" <<<"$entry" || echo "$entry")
    keyring=$(grep -oiE 'signed-by[=:] */[^] ,]+' <<<"$entry" | sed -n '1s,^[^/]*,,p') || true
    minor=$(grep -owE 'v1[.][0-9]+' <<<"$entry" | sed -n 1p) || true
    # a keyring of another name may hold the keys of other repositories, too
    [[ ${keyring##*/} == "$name"* && ($name = docker || -n $minor) ]] || continue
    if [[ $entry == *"$(repository_url "$name" "$minor" | sed 's,/$,,')"* ]]; then accept=any; else accept=same; fi
    if [[ -n $checking && $keyring != "$apt_root"/* ]]; then
      sed -i "s,$keyring,$apt_root/${keyring##*/}," "$file"
      keyring=$(private_keyring "$keyring")
    fi
    refresh_key "$name" "$minor" "$keyring" $accept
  done
}

# Prints a key in binary form, whether it comes with ASCII armor or without.
binary_key() { # FILE
  if grep -q -- '-----BEGIN PGP' "$1"; then
    tr -d '\r' <"$1" | sed -n '/^$/,/^[=-]/{/^[=-]/q;p}' | base64 -d
  else
    cat "$1"
  fi
}

# The start of the public key packet, which stays the same when a key's lifetime is extended.
key_identity() { # FILE
  binary_key "$1" 2>/dev/null | od -An -tx1 | sed -n 1,3p
}

download_key() { # URL FILE
  curl -fsSL --proto '=https' --connect-timeout 10 --max-time 60 -o "$2" "$1" 2>&1
}

# The repository of a minor version that has ended keeps its copy of the key, which expires. Later ones have the same key
# with a longer lifetime.
extend_key() { # NAME MINOR FILE
  local number later
  later=$(mktemp)
  for ((number = ${2#v1.} + 1; number < ${2#v1.} + 30; number++)); do
    download_key "$(key_url "$1" "v1.$number")" "$later" >/dev/null || break
    [ "$(key_identity "$later")" = "$(key_identity "$3")" ] || break
    cp "$later" "$3"
  done
  rm "$later"
}

# Keys come from the project over TLS, never from a mirror. "same" replaces only an older copy of that very key, because
# a mirror may be signed with a key of its own.
refresh_key() { # NAME MINOR KEYRING any|same
  local url keyring=$3 key problem=''
  url=$(key_url "$1" "$2")
  [[ ${refreshed:-} != *" $keyring "* ]] || return 0
  refreshed="${refreshed:-} $keyring "
  [ -z "$dry_run" ] || { echo "would fetch the key $url into $keyring" && return; }
  key=$(mktemp)
  if ! problem=$(download_key "$url" "$key"); then
    problem="cannot fetch $url: $problem"
  elif [ "$(head -n 1 "$key" | tr -d '\r')" != "-----BEGIN PGP PUBLIC KEY BLOCK-----" ]; then
    problem="$url is not a public key; a proxy may have intercepted the request"
  elif [ "$4" = any ] || [ "$(key_identity "$key")" = "$(key_identity "$keyring")" ]; then
    [ -z "$2" ] || extend_key "$1" "$2" "$key"
    newest_keys+=" $1"
    if [[ $keyring == *.asc ]]; then
      put "$keyring" <"$key" || true
    elif [ "$(binary_key "$key" | sha256sum)" != "$(sha256sum 2>/dev/null <"$keyring")" ]; then
      binary_key "$key" | write_file "$keyring"
    fi
  fi
  rm "$key"
  [ -n "$problem" ] || return 0
  [ -s "$keyring" ] || fail "$problem" "check that this machine can reach that server, and that the version exists"
  warn "$problem; $keyring stays as it is"
}

# Filters a TOML file: sets one key of one table, and leaves every other line as it is. With "keep", a value that is
# there stays.
set_key() { # TABLE KEY VALUE [keep]
  awk -v table="$1" -v key="$2" -v value="$3" -v keep="${4:-}" '
    function bare(text) { sub(/#.*/, "", text); gsub(/[][ \t\r"\047]/, "", text); return text }
    /^[ \t]*\[/ { inside = bare($0) == bare(table); if (inside) header = NR }
    inside && index(bare($0), key "=") == 1 {
      found = 1
      if (!keep && bare($0) != key "=" bare(value)) sub(/=.*/, "= " value)
    }
    { line[NR] = $0 }
    END {
      for (n = 1; n <= NR; n++) {
        print line[n]
        if (n == header && !found) { sub(/\[.*/, "", line[n]); print line[n] "  " key " = " value }
      }
      if (!header) printf "\n[%s]\n  %s = %s\n", table, key, value
    }'
}

enable_unit() { # UNIT
  if [ "$(systemctl is-enabled "$1" 2>/dev/null)" != enabled ]; then
    change systemctl enable "$1"
  fi
}

say_ready() { # WHAT
  if [ -z "$dry_run" ]; then
    echo "$1 ready"
  fi
}
