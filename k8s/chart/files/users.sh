# Makes the users of the chart equal to those in USERS, and leaves all others alone. Each line has a
# name, "password" or "certificate", a role, and ACCESS:PREFIX for each permission. The password of
# line N is in PASSWORD_N. A role's name has the hash of its permissions, so a change adds the new
# role before it removes the old one, and the application is never locked out.
set -f
connect=$*
# shellcheck disable=SC2086 # flags are words
ctl() { quorate ctl $connect "$@"; }
has_line() { printf '%s\n' "$1" | grep -qxF -- "$2"; }

roles=$(ctl role list)
wanted=$(printf '%s\n' "$USERS" | grep -o ' chart:[^ ]*' | tr -d ' ')

# Also a user who changes between password and certificate, which etcd's API cannot do in place.
users=$(ctl user list)
for role in $roles; do
  case $role in chart:*:*:*) ;; *) continue ;; esac
  name=${role#chart:}
  name=${name%%:*}
  case $wanted in *"${role%:*}:"*) continue ;; esac
  if has_line "$users" "$name"; then ctl user delete "$name"; fi
  ctl role delete "$role"
  users=$(ctl user list)
done

number=0
printf '%s\n' "$USERS" | while read -r name login role permissions; do
  [ -n "$name" ] || continue
  has_line "$roles" "$role" || ctl role add "$role"
  for permission in $permissions; do
    ctl role grant-permission --prefix -- "$role" "${permission%%:*}" "${permission#*:}"
  done
  if [ "$login" = certificate ]; then
    has_line "$users" "$name" || ctl user add "$name" --no-password
  else
    eval "password=\$PASSWORD_$number"
    check_password "$name" "$password"
    if ! has_line "$users" "$name"; then
      printf '%s\n' "$password" | ctl user add "$name" --interactive=false
    elif ! (ETCDCTL_USER=$name ETCDCTL_PASSWORD=$password; ctl user get "$name" > /dev/null 2>&1); then
      printf '%s\n' "$password" | ctl user passwd "$name" --interactive=false
    fi
  fi
  ctl user grant-role "$name" "$role"
  number=$((number + 1))
done

roles=$(ctl role list)
for role in $roles; do
  case $role in chart:*:*:*) has_line "$wanted" "$role" || ctl role delete "$role" ;; esac
done
