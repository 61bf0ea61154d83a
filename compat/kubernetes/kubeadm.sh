# shellcheck shell=bash
# Nodes for kubeadm, made of the parts of node.sh, for scripts that run with "set -euo pipefail":
#
#   . compat/kubernetes/kubeadm.sh
#   node_enter "$@"
#   cluster_prepare          makes the network and the images
#   provide N...             starts new nodes
#   on N COMMAND...          runs a command on one
#
# Node N is nodeN at 10.0.0.N, and keeps its files and logs in $NODE/nodeN. There is no load
# balancer: the endpoint of the control plane is node 1.
#
# Needs the result of k8s/image/build, kubeadm, curl, jq, pgrep, and what node.sh needs.

# shellcheck source=compat/kubernetes/node.sh
. "$(dirname "${BASH_SOURCE[0]}")/node.sh"

home=$(realpath "$node_sources/../..")
manual=$home/compat/kubernetes/manual/kubeadm
kubernetes_repository=registry.example/k8s
request_seconds_max=10
writes_min=5
pause_seconds_min=5
# The nodes have neither iptables nor DNS, and their image "pause" is only BusyBox.
lenient=--ignore-preflight-errors=SystemVerification,FileContent--proc-sys-net-ipv4-ip_forward
lenient+=,FileExisting-iptables,CoreDNSUnsupportedPlugins,CoreDNSMigration,CreateJob
declare -A first_process

# --- Inside a node -------------------------------------------------------------------------------

# The first process of node $1. Like systemd, it restarts the kubelet for as long as the node runs.
run_node() {
  node_is_entered || fail "a node needs its own namespaces"
  node_isolate
  mkdir -p "$NODE"/{etc,etc.work,lib}
  mount -t overlay -o "lowerdir=/etc,upperdir=$NODE/etc,workdir=$NODE/etc.work" overlay /etc
  mount --bind "$NODE/lib" /var/lib
  hostname "node$1"
  rm -f /etc/{hosts,resolv.conf}
  : > /etc/resolv.conf
  printf '%s\n' "127.0.0.1 localhost" "10.0.0.$1 node$1" > /etc/hosts
  node_start_runtime
  touch "$NODE/booted"
  while sleep 1; do
    [[ -e /var/lib/kubelet/config.yaml && ! -e /run/kubelet.stopped ]] || continue
    # kubeadm drops the empty list enforceNodeAllocatable from the file.
    flock --close /run/kubelet.lock kubelet --config /var/lib/kubelet/config.yaml \
      --enforce-node-allocatable= --node-ip "10.0.0.$1" --kubeconfig /etc/kubernetes/kubelet.conf \
      --bootstrap-kubeconfig /etc/kubernetes/bootstrap-kubelet.conf >> "$NODE/kubelet.log" 2>&1 &
    echo $! > /run/kubelet.parent
    wait $! || true
    rm /run/kubelet.parent
  done
}

# Keeps kubeadm from the services and the kernel modules of the machine.
replace_system_programs() {
  ln -s /bin/false "$NODE/programs/usr/bin/modprobe"
  install /dev/stdin "$NODE/programs/usr/bin/systemctl" << END
#!/bin/bash
[ "\${2:-}" = kubelet ] || exit 0
case \$1 in
  is-active) echo active ;;
  stop | restart)
    touch /run/kubelet.stopped
    [ ! -e /run/kubelet.parent ] || pkill --parent "\$(cat /run/kubelet.parent)"
    flock --wait $wait_seconds_max /run/kubelet.lock true || exit
    ;;&
  start | restart) rm -f /run/kubelet.stopped ;;
esac
END
}

# --- The nodes -----------------------------------------------------------------------------------

on() {
  nsenter --target "${first_process[$1]:?}" --mount --net --pid --uts --ipc \
    env HOME="$NODE" KUBECONFIG=/etc/kubernetes/admin.conf "${@:2}"
}

follow() { # on node $1, the manual's step $2, with the variables $3...
  local commands
  commands=$(cat "$manual/$2.sh") && on "$1" env "node=node$1" "${@:3}" sh -euc "$commands"
}

boot() {
  local folder=$NODE/node$1
  rm -f "$folder/booted"
  # shellcheck disable=SC2016 # that shell expands them
  node_spawn "node$1/boot" env NODE="$folder" nsenter --net="/run/netns/node$1" \
    unshare --mount --pid --uts --ipc --kill-child --mount-proc \
    "$BASH" -euo pipefail -c '. "$0"; run_node "$1"' "$node_sources/kubeadm.sh" "$1"
  disown
  # Until then, a command on the node would reach the folders of the machine.
  await test -e "$folder/booted"
  first_process[$1]=$(pgrep --parent $!)
}

crash() { # kills all processes of node $1; the page cache survives
  kill -KILL "${first_process[$1]}"
  await test ! -e "/proc/${first_process[$1]}"
  unset "first_process[$1]"
}

connect() {
  ip netns add "node$1"
  ip link add "node$1" up master lan type veth peer eth0 netns "node$1"
  ip -n "node$1" address add "10.0.0.$1/24" dev eth0
  ip -n "node$1" link set eth0 up
  ip -n "node$1" link set lo up
}

images() { quietly on "$1" ctr -n k8s.io images "${@:2}"; }

provide() {
  local n names
  mapfile -t names < <(kubeadm config images list --kubernetes-version "$kubernetes_version" \
    --image-repository $kubernetes_repository 2> /dev/null | grep -v /etcd:)
  for n in "$@"; do
    mkdir "$NODE/node$n"
    ln -s ../programs "$NODE/node$n/programs"
    connect "$n"
    boot "$n"
    images "$n" import "$NODE/kubernetes.tar"
    images "$n" tag localhost/kubernetes:1 "${names[@]}"
    images "$n" import "$home/target/image/etcd.tar"
    images "$n" tag "docker.io/library/${quorate_image##*/}" "$quorate_image"
  done
}

cluster_prepare() {
  local name programs
  node_is_entered || fail "cluster_prepare needs node_enter"
  for name in kubeadm curl jq pgrep; do command -v $name > /dev/null || fail "$name is missing"; done
  [ -f "$home/target/image/etcd.tar" ] || fail "run k8s/image/build first"
  quorate_version=$("$home/bin/quorate" --version | sed -n 's/^Quorate Version: //p')
  quorate_image=$(sed -n "s/^image=\(.*\)X.Y.Z/\1$quorate_version/p" "$manual/push-image.sh")
  kubernetes_version=$(kubeadm version -o short)
  KUBECONFIG=$NODE/node1/etc/kubernetes/admin.conf
  mount -t tmpfs tmpfs /run
  ip link set lo up
  ip link add lan address 02:00:00:00:00:01 up type bridge
  ip address add 10.0.0.254/24 dev lan
  replace_system_programs
  mapfile -t programs < <(command -v kube-{apiserver,controller-manager,scheduler})
  node_make_image "$NODE/kubernetes.tar" localhost/kubernetes:1 "${programs[@]}"
}

# --- The cluster ---------------------------------------------------------------------------------

init() { # on node 1; standard input begins the ClusterConfiguration, and names the store
  # With the default leases, the controllers would restart whenever the machine is busy.
  local patient='{name: leader-elect-lease-duration, value: 150s},
    {name: leader-elect-renew-deadline, value: 120s}, {name: leader-elect-retry-period, value: 10s}'
  cat > "$NODE/init.yaml" << END
$(cat)
kubernetesVersion: $kubernetes_version
imageRepository: $kubernetes_repository
controlPlaneEndpoint: 10.0.0.1:6443
dns: {disabled: true}
proxy: {disabled: true}
scheduler: {extraArgs: [$patient]}
controllerManager: {extraArgs: [$patient, {name: flex-volume-plugin-dir, value: $NODE/plugins}]}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: 10.0.0.1}
---
$(node_kubelet_configuration)
END
  quietly on 1 kubeadm init --config "$NODE/init.yaml" $lenient
}

join() {
  local command
  on 1 tar -C /etc -c kubernetes/pki/{{,etcd/,front-proxy-}ca.{crt,key},sa.{key,pub}} \
    | on "$1" tar -C /etc -x
  read -ra command < <(on 1 kubeadm token create --print-join-command 2>> "$NODE/steps.log")
  quietly on "$1" "${command[@]}" --control-plane --apiserver-advertise-address "10.0.0.$1" $lenient
}

reset_node() {
  quietly on "$1" kubeadm reset --force
  same "the data of node$1" "" "$(on "$1" ls -A /var/lib/etcd)"
  crash "$1"
  await kubectl delete node "node$1" --ignore-not-found
}

ctl() { # runs the etcdctl in the pod of node 1
  local pki=/etc/kubernetes/pki/etcd
  kubectl -n kube-system exec etcd-node1 -- etcdctl --endpoints https://127.0.0.1:2379 \
    --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key \
    --dial-timeout ${wait_seconds_max}s --command-timeout ${wait_seconds_max}s "$@"
}

has_voters() { # the nodes $@, and no other member
  [ "$(ctl member list | awk -F ', ' '{ print $3, $4, $6 }' | sort)" \
    = "$(for n in "$@"; do echo "node$n https://10.0.0.$n:2380 false"; done)" ]
}

probe() { on "$1" curl -sSfk -m $request_seconds_max "$2"; }

serves() { # whether the store of node $1 is $2, etcd or quorate, and is ready like its API server
  local metrics store=etcd
  probe "$1" http://127.0.0.1:2381/readyz && probe "$1" https://127.0.0.1:6443/readyz \
    && metrics=$(probe "$1" http://127.0.0.1:2381/metrics) || return
  [[ $metrics != *quorate_* ]] || store=quorate
  [ $store = "$2" ]
}

# --- The writer ----------------------------------------------------------------------------------

write() { # until the script ends; records the time and the name of each acknowledged write
  local name
  while sleep 1; do
    name=written-$EPOCHSECONDS
    curl -sSf -o /dev/null -m $request_seconds_max --cert "$NODE/admin.pem" \
      --cacert "$NODE/node1/etc/kubernetes/pki/ca.crt" --json '{"metadata": {"name": "'$name'"}}' \
      https://10.0.0.1:6443/api/v1/namespaces/default/configmaps || continue
    echo "$EPOCHSECONDS configmap/$name" >> "$NODE/written"
  done
}

start_writing() {
  sed -n 's/.*client-.*-data: //p' "$KUBECONFIG" | base64 -d > "$NODE/admin.pem"
  touch "$NODE/written"
  writes_checked=1
  node_spawn writer write
}

has_written() { [ "$(wc -l < "$NODE/written")" -ge "$1" ]; }
list_config_maps() { kubectl -s "https://10.0.0.$1:6443" get configmaps -o name > "$NODE/found"; }

# Checks after the step $1 that the nodes $3... are the cluster, run the store $2, and have every
# acknowledged write. Sets pause_seconds to the sum of the pauses between writes during the step.
held() {
  local n
  for n in "${@:3}"; do await serves "$n" "$2"; done
  await has_voters "${@:3}"
  await has_written $(($(wc -l < "$NODE/written") + writes_min))
  cp "$NODE/written" "$NODE/expected"
  for n in "${@:3}"; do
    await list_config_maps "$n"
    same "$1: the writes that node$n lacks" 0 \
      "$(cut -d ' ' -f 2 "$NODE/expected" | grep -cvxFf "$NODE/found")"
  done
  pause_seconds=$(tail -n "+$writes_checked" "$NODE/expected" \
    | awk -v least=$pause_seconds_min 'NR > 1 && $1 - last >= least { sum += $1 - last }
        { last = $1 } END { print sum + 0 }')
  writes_checked=$(wc -l < "$NODE/expected")
  say "held: $1; all $writes_checked writes exist, and the writer has paused for $pause_seconds s"
}
