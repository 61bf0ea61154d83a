# Restores the first pod as a cluster of one, which the other pods join. It acts once: a pod that
# loses its volume later must rejoin, and not begin a second cluster with old data. The last
# arguments are the flags that connect. For a bucket, the claim is a temporary directory.
set -euf
pod=$1 url=$2 data=$3 claim=$4 target=$5 extra=$6
shift 6
cluster=${pod%-*}
mark=$claim/.restored-$cluster

if [ -e "$data/member/snap/db" ] && [ ! -e "$data/member/identity" ]; then
  echo "the volume of $pod has etcd's data, so it belongs to another StatefulSet; restore into a" \
    "release with another name, see docs/operate/helm.md#volumes-of-another-chart" >&2
  exit 1
fi
[ "$pod" = "$cluster-0" ] || exit 0
if [ -e "$data/member/identity" ] \
  || quorate ctl "$@" --dial-timeout=15s --command-timeout=15s endpoint health; then
  echo "the cluster exists, so nothing is restored"
  exec touch "$mark"
fi
if [ -e "$mark" ]; then
  echo "$cluster was restored before, so this pod waits for the other members;" \
    "to restore it again, delete $mark" >&2
  exit 1
fi

# The mark in a temporary directory goes with the pod, so a bucket records the restore itself.
case $target in "$claim" | "$claim"/*) ;; *) extra="--once=$cluster $extra" ;; esac

# Fails now if the mark cannot be written.
touch "$mark.part"
rm -rf "$data/member.part"
# An image that would not bump the revision by itself refuses --mark-compacted.
# shellcheck disable=SC2086 # flags are words
quorate utl backup restore --target="$target" --work-dir="${data%/*}" \
  --name="$pod" --data-dir="$data" --initial-cluster="$pod=$url" \
  --initial-advertise-peer-urls="$url" --initial-cluster-token="$cluster" --mark-compacted $extra
mv "$mark.part" "$mark"
