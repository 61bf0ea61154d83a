# shellcheck shell=bash disable=SC2154
# Installs the programs that tests need, mostly into target. .ci/run sources this file.

install_minutes=20
helm_package=kubernetes-helm=4.2.0

has() { command -v "$@" > /dev/null; }

# Sets JAVA_HOME to a JDK 25, and puts it first on the PATH.
need_jdk() {
  local home
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /usr/java/* /usr/local/openjdk-*; do
    if [ -x "$home/bin/javac" ] && grep -qs '^JAVA_VERSION="25[."]' "$home/release"; then
      export JAVA_HOME=$home PATH=$home/bin:$PATH
      return
    fi
  done
  die "needs JDK 25"
}

# Tests also call mvn, so the wrapper's comes first on the PATH if the installed one is too old.
need_maven() {
  local jdk=$JAVA_HOME home=$PWD maven
  # shellcheck source=bin/build.sh
  maven=$(. bin/build.sh && find_maven && echo "$maven")
  [ "$maven" = mvn ] || PATH=$("$maven" -B -v | sed -n 's/^Maven home: //p')/bin:$PATH
}

install_with() { # installs $1 with $2..., in at most two attempts
  local attempt
  mkdir -p target
  for attempt in 1 2; do
    rm -rf "target/$1"
    timeout "${install_minutes}m" "${@:2}" > "target/$1.log" 2>&1 && return
    tail -n 20 "target/$1.log" >&2
    say "attempt $attempt to install $1 failed"
  done
  exit 1
}

# Installs the packages $2... of conda-forge into target/$1, and adds its programs to the PATH.
from_conda() {
  has micromamba || return 1
  install_with "$1" micromamba create -y -c conda-forge -p "$PWD/target/$1" "${@:2}"
  PATH=$PATH:$PWD/target/$1/bin
}

from_apt() { # installs the package $1 into the system
  has apt-get && [ "$EUID" = 0 ] || return 1
  install_with "$1" sh -c "apt-get update
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $1"
}

need_etcd() {
  [ -z "${QUORATE_PEERS:-}" ] || return 0
  need go
  install_with peers compat/with-etcd true
  export QUORATE_PEERS=$PWD/target/peers
}

need_older_etcd() {
  [ -z "${QUORATE_OLDER_ETCD:-}" ] || return 0
  need go
  install_with older-etcd compat/older-etcd target/older-etcd
  export QUORATE_OLDER_ETCD=$PWD/target/older-etcd
}

# Builds the last release from the history, which a shallow clone or an exported tree lacks.
need_release() {
  [ -z "${QUORATE_OLD:-}" ] || return 0
  [ "$(git rev-parse --is-shallow-repository 2> /dev/null)" = false ] \
    || die "needs the Git history, or the bin/quorate of the last release in QUORATE_OLD"
  local commit
  read -r _ commit < .ci/last-release
  install_with last-release sh -ec "mkdir target/last-release
    git archive $commit | tar -x -C target/last-release
    cd target/last-release
    mvn -B -ntp -DskipTests package"
  export QUORATE_OLD=$PWD/target/last-release/bin/quorate
}

need_kubernetes() {
  [ -z "${QUORATE_KUBERNETES:-}" ] || return 0
  from_conda kubernetes "$helm_package" kubernetes-client=1.34.3 kubernetes-server=1.34.3 \
    docker-compose=5.5.1 || return 1
  export QUORATE_KUBERNETES=$PWD/target/kubernetes/bin
}

# The package is unpacked, so that it starts no service. Only root can fetch the package lists.
# Since Debian 13, promtool is a separate package.
need_prometheus() {
  [ -z "${QUORATE_PROMETHEUS:-}" ] && ! { has prometheus && has promtool; } || return 0
  has apt-get && { [ "$EUID" = 0 ] || apt-cache show prometheus > /dev/null 2>&1; } || return 1
  install_with prometheus sh -c 'apt-get update; mkdir target/prometheus && cd target/prometheus &&
    apt-get download prometheus && dpkg-deb -x prometheus_*.deb . &&
    { [ -x usr/bin/promtool ] || { apt-get download promtool && dpkg-deb -x promtool_*.deb .; }; }'
  export QUORATE_PROMETHEUS=$PWD/target/prometheus/usr/bin/prometheus
}

# conda-forge has no Go 1.27 yet, but an older Go fetches it as a module.
need_go() {
  has go || from_conda go go-nocgo || return 1
  [[ $(go env GOVERSION) > go1.27 ]] || export GOTOOLCHAIN=go1.27.3
}

need_python() {
  local version
  read -r version < .python-version
  python3 -c "import sys; sys.exit(sys.version_info < (${version/./, }))" 2> /dev/null \
    || { from_conda python "python=$version" && PATH=$PWD/target/python/bin:$PATH; }
}

need_node() {
  { has npm && node -e 'process.exit(+(parseInt(process.versions.node) < 26))'; } \
    || { from_conda node nodejs=26 && PATH=$PWD/target/node/bin:$PATH; }
}

need_weed() { [ -n "${QUORATE_WEED:-}" ] || has weed || from_conda seaweedfs seaweedfs=4.18; }
need_actionlint() { has actionlint || from_conda actionlint actionlint shellcheck; }
need_shellcheck() { has shellcheck || from_conda shellcheck shellcheck; }
need_helm() { has helm || from_conda helm "$helm_package"; }
need_grype() { has grype || from_conda grype grype; }
need_root() { [ "$EUID" = 0 ] || die "needs root, since tests mount disks and create namespaces"; }
need_ip() { has ip || from_apt iproute2; }
need_locales() { [ -f /usr/share/i18n/locales/tr_TR ] || from_apt locales; }
need_gradle() { has gradle || from_conda gradle gradle; }
need_bindfs() { has bindfs || from_apt bindfs; }
need_mkfs() {
  has mkfs.xfs || from_apt xfsprogs
  has mkfs.btrfs || from_apt btrfs-progs
}
need_jq() { has jq || from_apt jq; }
need_faketime() { has faketime || from_apt faketime; }
need_chromium() {
  [ -n "${QUORATE_BROWSER:-}" ] || has chromium chromium-browser google-chrome || from_apt chromium
}

need() { # the programs $@
  local program
  for program in "$@"; do
    "need_$program" || die "cannot install $program; that needs micromamba, or apt-get as root"
  done
}
