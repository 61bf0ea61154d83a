# "start" runs etcd, and "leave" removes its member, which then joins again at its next start.
set -eu
left=/bitnami/etcd/member_removal.log
attempts_max=20

# etcd refuses a change of membership for some seconds after a member has connected.
ask_others() {
  others=$(echo "$ETCD_INITIAL_CLUSTER" | tr , '\n' | sed "/^$ETCD_NAME=/d; s/.*=//; s/2380/2379/")
  for _ in $(seq $attempts_max); do
    etcdctl --endpoints "$(echo "$others" | xargs | tr ' ' ,)" --user "root:$ETCD_ROOT_PASSWORD" \
      --dial-timeout 10s "$@" && return
    sleep 1
  done
  return 1
}

if [ "$1" = leave ]; then
  # The removal ends etcd, and this process with it.
  touch $left
  ask_others member remove "$(ask_others member list | grep " $ETCD_NAME," | cut -d , -f 1)"
  exit
fi
if [ -e $left ]; then
  ask_others member add "$ETCD_NAME" --peer-urls "$ETCD_INITIAL_ADVERTISE_PEER_URLS"
  rm -r "$ETCD_DATA_DIR" $left
fi
exec etcd
