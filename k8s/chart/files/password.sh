# Enables authentication with the password in ETCDCTL_PASSWORD, unless it is enabled. Never changes
# the password of a cluster that demands one. The arguments are the flags that connect.
set -eu

refuse() { echo "$*; see docs/operate/helm.md#root-password" >&2; exit 1; }

# ctl reads one line, without the blanks around it.
check_password() {
  case $2 in
    '' | ' '* | *' ' | *[[:cntrl:]]*)
      refuse "the $1 password is empty, begins or ends with a blank, or has a line feed" ;;
  esac
}
check_password root "$ETCDCTL_PASSWORD"

# The deadline of the job bounds this loop.
until status=$(quorate ctl "$@" auth status 2>&1); do
  echo "$status"
  case $status in
    *'authentication failed'*) refuse "the cluster has another root password than the secret" ;;
  esac
  sleep 2
done

# The user exists if an earlier run was interrupted, or if authentication was disabled.
set_password() { printf '%s\n' "$ETCDCTL_PASSWORD" | quorate ctl "$@" root --interactive=false; }
case $status in
  *'Status: true'*) echo "$status" ;;
  *)
    set_password "$@" user add || set_password "$@" user passwd
    quorate ctl "$@" auth enable ;;
esac
