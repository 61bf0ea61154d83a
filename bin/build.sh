# shellcheck shell=sh disable=SC2154
# Compiles a checkout or installs its client, and trains the CDS archives of any installation.
# bin/quorate sources this file, which uses its variables and its functions say, die, add, add_first,
# find_java, prepare and are_trained.

lock_wait_seconds=900
downloads_per_message=100

child='' lock='' part=''

clean_up() {
  [ -z "$child" ] || kill "$child" 2> /dev/null
  [ -z "$part" ] || rm -rf "$part"
  [ -z "$lock" ] || rm -rf "$lock"
  child='' lock='' part=''
}

wait_for_child() {
  wait "$child"
  status=$? child=''
  return $status
}

clean_up_at_exit() {
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

# --- Versions ------------------------------------------------------------------------------------

print_built_version() {
  [ -f "$dist/version.txt" ] || die "$dist/version.txt is missing"
  while IFS= read -r line; do printf '%s\n' "$line"; done < "$dist/version.txt"
}

# A checkout answers from pom.xml, so that it needs no build.
print_version() {
  [ -f "$home/pom.xml" ] || { print_built_version; return; }
  own=''
  while IFS='<>' read -r _ element value _; do
    case $element in
      version) own=${own:-$value} ;;
      etcd.version) printf 'etcd Version: %s\nQuorate Version: %s\n' "$value" "$own"; return ;;
    esac
  done < "$home/pom.xml"
}

is_built() {
  [ -f "$dist/quorate.jar" ] || return 1
  [ ! -f "$dist/version.txt" ] || [ "$(print_built_version)" = "$(print_version)" ]
}

# --- Compiling -----------------------------------------------------------------------------------

# Only one process builds at a time; others wait. The lock of a dead process is taken over.
take_lock() {
  mkdir -p "$home/target" 2> /dev/null || die "cannot write to $home/target"
  waited=0
  until mkdir "$home/target/.lock" 2> /dev/null; do
    holder=''
    { read -r holder < "$home/target/.lock/pid"; } 2> /dev/null
    if [ -n "$holder" ] && ! kill -0 "$holder" 2> /dev/null \
      && mv "$home/target/.lock" "$home/target/.lock.$$" 2> /dev/null; then
      rm -rf "$home/target/.lock.$$"
      continue
    fi
    [ $waited -gt 0 ] || say "waiting for another build"
    waited=$((waited + 1))
    [ $waited -le $lock_wait_seconds ] || die "waited $waited s for process $holder to build"
    sleep 1
  done
  lock=$home/target/.lock
  echo $$ > "$lock/pid"
}

# Reports the steps of Maven in the lines that its log has gained.
report_progress() {
  while IFS= read -r line; do
    case $line in
      *'] Downloaded from '*)
        downloads=$((downloads + 1))
        [ $((downloads % downloads_per_message)) -ne 0 ] || say "  downloaded $downloads files"
        ;;
      *'] Compiling '[0-9]*' files '*)
        line=${line#*Compiling }
        say "  compiling ${line%% files *} files"
        ;;
      *'[INFO] Building jar: '*) say "  packaging" ;;
    esac
  done
}

# Sets maven to the installed Maven if it is 3.10 or later, and otherwise to the wrapper.
find_maven() {
  maven=mvn
  case $(JAVA_HOME=$jdk mvn -B -v 2> /dev/null < /dev/null) in
    *'Apache Maven 3.'[1-9][0-9]* | *'Apache Maven '[4-9]*) ;;
    *) maven=$home/mvnw ;;
  esac
}

# Runs Maven with the arguments $@. It builds in a directory of its own, so that a failure leaves
# target/dist as it was.
run_maven() {
  [ -x "$jdk/bin/javac" ] || jdk=${JAVA_HOME:-}
  find_maven
  part=$home/target/.build.$$ log=$home/target/build.log downloads=0
  : > "$log"
  # The C2 compiler would take more time than it saves in so short a run.
  JAVA_HOME=$jdk MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" "$maven" -B \
    -Dmaven.artifact.threads=16 -Daether.dependencyCollector.impl=bf \
    -f "$home/pom.xml" -DskipTests "$@" -Dbuild.folder="$part" < /dev/null >> "$log" 2>&1 &
  child=$!
  while kill -0 "$child" 2> /dev/null; do
    sleep 1
    report_progress
  done < "$log"
  wait_for_child || die "the build failed, see $log"
}

compile() {
  find_java
  say "building $home/target/dist; this takes a minute or two"
  run_maven -Ddist.only
  [ ! -e "$home/target/dist" ] || mv "$home/target/dist" "$part/old"
  mv "$part/dist" "$home/target/dist" || die "cannot write to $home/target/dist"
}

# --- Training ------------------------------------------------------------------------------------

# Runs the prepared command with the flag $1 and the arguments after it. The user's variables and
# configuration must not reach it: it could open the files and ports of a real member.
run_in_training() {
  (
    add "$1" "-XX:ErrorFile=$part/crash.log" -XX:-CreateCoredumpOnCrash -cp "$class_path" "$main"
    shift
    set -f
    IFS=$newline
    # shellcheck disable=SC2086 # flags are lines
    exec env -i PATH="$PATH" LC_ALL=C.UTF-8 "$java" $flags "$@"
  ) < /dev/null > "$part/log" 2>&1 &
  child=$!
  wait_for_child
}

# Writes the archive of the prepared command, which with the argument $1 only prints something.
train() {
  part=$dist/archive/.train.$$ usual=$flags
  # Adapters and stubs are machine code for this CPU, and the archive may move to another. These
  # flags are not in jvm.options, since users keep older copies, and a later JDK may drop them.
  add_first -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions \
    -XX:-AOTAdapterCaching -XX:-AOTStubCaching
  mkdir -p "$part" 2> /dev/null || die "cannot write to $dist/archive"
  add "-Dquorate.train=$part" "-Dquorate.train.members=$members"
  run_in_training "-XX:AOTCacheOutput=$part/classes"
  flags=$usual
  # A damaged archive can crash the JVM, so a new one is tested before it is installed.
  [ -s "$part/classes" ] && run_in_training "-XX:AOTCache=$part/classes" "$1" \
    && mv -f "$part/classes" "$archive"
  trained=$?
  clean_up
  [ $trained -eq 0 ] || say "$java wrote no archive; starts are slower without it"
  return $trained
}

# Removes the archives of other jars, and records which jars the next ones belong to.
stamp_jars() {
  set --
  for jar in "$dist/quorate.jar" "$dist"/lib/*.jar "$dist"/lib/s3/*.jar; do
    [ ! -f "$jar" ] || set -- "$@" "$jar"
  done
  ! are_trained "$@" || return 0
  { rm -rf "$dist"/archive/*.aot "$dist"/archive/.jars-* && mkdir -p "$stamps"; } 2> /dev/null \
    || die "cannot write to $dist/archive"
  for jar; do touch -r "$jar" "$stamps/${jar##*/}" || die "cannot write to $stamps"; done
}

train_all() {
  say "training the CDS archives, which shorten later starts; this takes a minute or two"
  # Members often run as another user, who must be able to read the archives, but not to change them.
  umask 022
  stamp_jars
  prepare serve
  # The member that ctl trains with.
  members="$class_path:$dist/lib/signed/*"
  train --version && prepare ctl && train version && prepare utl || return
  # The archive of utl also serves the commands of ctl that read files.
  main=io.quorate.tools.ctl.CtlMain
  add -Dquorate.train.utl=true
  train version
}

# --- Commands ------------------------------------------------------------------------------------

archive() {
  [ -f "$dist/quorate.jar" ] || die "$dist/quorate.jar is missing; $home/bin/quorate build makes it"
  clean_up_at_exit
  train_all || exit 1
}

build() {
  [ -f "$home/pom.xml" ] || die "there are no sources to build in $home"
  clean_up_at_exit
  take_lock
  compile
  clean_up
  train_all || :
}

install_client() {
  [ -f "$home/pom.xml" ] || die "there are no sources to build in $home"
  clean_up_at_exit
  take_lock
  find_java
  say "building the client; this takes a minute or two"
  run_maven -Pclient
  version=$(print_version)
  say "installed io.quorate:quorate-client:${version##* } in the local Maven repository"
}

# Builds a checkout if it lacks the jar of its version. No command waits for the archives.
build_on_demand() {
  ! is_built || return 0
  [ "$called" != etcd ] && [ -z "${QUORATE_NO_BUILD:-}" ] \
    || die "$dist/quorate.jar of this version is missing; $home/bin/quorate build makes it"
  clean_up_at_exit
  take_lock
  if ! is_built; then
    compile
    clean_up
    say "training the CDS archives in the background; they shorten later starts"
    (nice "$home/bin/quorate" archive < /dev/null >> "$log" 2>&1 &)
  fi
  clean_up
  trap - EXIT INT TERM HUP
}
