# shellcheck shell=bash
# A Kubernetes of one node with a real kubelet, for scripts that run with "set -euo pipefail":
#
#   . compat/kubernetes/node.sh
#   node_enter "$@"          starts the script again, in namespaces without an outside network
#   node_start LAUNCHER [FLAG...]
#                            starts "LAUNCHER serve" as the store on 127.0.0.1:2379, which takes
#                            ETCD_ variables, the API server with the flags, and everything else
#   node_import ARCHIVE      adds an image; $node_image has BusyBox, and is there from the start
#
# All processes and mounts end with the script. The logs and the volumes are in $NODE, which is
# deleted if the script succeeds.
#
# Needs root, apt-get with package lists that have containerd 1, ip, openssl, Python, and the
# programs of Kubernetes on the PATH or in QUORATE_KUBERNETES. Resource limits and network policies
# are not enforced. There is no kube-proxy: the name of a service resolves to its endpoints.

node_sources=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
node_image=localhost/busybox:1
node_address=10.244.0.1
node_volumes=16
wait_seconds_max=600

say() { echo "$(date +%T) $*"; }
fail() { say "BROKEN: $*" >&2; exit 1; }
quietly() { "$@" >> "$NODE/steps.log" 2>&1 || fail "$*: $(tail -n 5 "$NODE/steps.log")"; }
field() { kubectl get "${@:2}" -o "jsonpath=$1"; }
same() { [ "$2" = "$3" ] || fail "$1: expected $2, but found $3"; }

await() { # the success of $@
  local end=$((SECONDS + wait_seconds_max))
  until "$@" > "$NODE/await.log" 2>&1; do
    [ $SECONDS -lt $end ] || fail "timed out: $*: $(tail -n 5 "$NODE/await.log")"
    sleep 1
  done
}

node_spawn() { "${@:2}" >> "$NODE/$1.log" 2>&1 & } # runs $2... with the log $1

node_is_entered() { [[ $$ = 1 && -n ${NODE:-} ]]; }

node_enter() {
  if node_is_entered; then
    # The first process of a namespace ignores the signals that it does not handle.
    trap 'exit 1' INT TERM
    return
  fi
  local name status=0
  PATH=${QUORATE_KUBERNETES:+$(realpath "$QUORATE_KUBERNETES"):}$PATH
  [ "$EUID" = 0 ] || fail "a kubelet needs root"
  for name in apt-get ip openssl python3 kube{let,ctl,-apiserver,-controller-manager,-scheduler}; do
    command -v "$name" > /dev/null || fail "$name is missing"
  done
  NODE=$(mktemp -d)
  say "the logs are in $NODE"
  # Unpacked, so that they start no service.
  env -C "$NODE" apt-get -qq -o APT::Sandbox::User=root download \
    busybox-static containerd containernetworking-plugins runc
  [[ $(dpkg-deb --field "$NODE"/containerd_*.deb Version) = 1.* ]] \
    || fail "only containerd 1 runs without cgroups; use Debian 12"
  for name in "$NODE"/*.deb; do dpkg-deb -x "$name" "$NODE/programs"; done
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  export NODE KUBECONFIG=$NODE/kubeconfig KUBECACHEDIR=$NODE/cache HELM_CACHE_HOME=$NODE/cache
  PATH=$NODE/programs/usr/bin:$NODE/programs/usr/sbin:$NODE/programs/bin:$PATH
  setpriv --pdeathsig KILL unshare --mount --net --pid --uts --ipc --kill-child --mount-proc \
    "$BASH" "$0" "$@" || status=$?
  [ $status != 0 ] || rm -rf "$NODE"
  exit $status
}

# Keeps the kubelet from the cgroups, the kernel settings and the folders of the machine.
node_isolate() {
  local path
  mount --make-rshared /
  for path in $(findmnt -ln -t cgroup,cgroup2 -o TARGET); do mount -o remount,bind,ro "$path"; done
  mkdir -p "$NODE"/{kernel,log}
  for path in /proc/sys/{vm/{overcommit_memory,panic_on_oom},kernel/{panic,panic_on_oops,keys/root_*}}
  do
    [ -e "$path" ] || continue
    cat "$path" > "$NODE/kernel/${path##*/}"
    mount --bind "$NODE/kernel/${path##*/}" "$path"
  done
  if [ -e /dev/kmsg ]; then
    [ -p "$NODE/kernel/kmsg" ] || mkfifo "$NODE/kernel/kmsg"
    exec 9<> "$NODE/kernel/kmsg"
    mount --bind "$NODE/kernel/kmsg" /dev/kmsg
  fi
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /var/lib
  mount --bind "$NODE/log" /var/log
}

node_start_network() {
  hostname node
  ip link set lo up
  # A bridge without a fixed hardware address changes it as pods come and go.
  ip link add pods address 02:00:00:00:00:01 up type bridge
  ip address add $node_address/24 dev pods
  # The service "kubernetes".
  ip address add 10.96.0.1/32 dev lo
}

node_import() { ctr -n k8s.io images import "$1" >> "$NODE/images.log"; }

# Writes the archive $1 of the image $2, which has BusyBox and the programs $3...
node_make_image() (
  mkdir -p "$1.parts"/root/{bin,tmp}
  cd "$1.parts" || exit
  cp "$(command -v busybox)" "${@:3}" root/bin
  # ldd omits the loader of a program that needs no library, but lists that of "true".
  for library in $(ldd /bin/true "${@:3}" 2> /dev/null | grep -oP '/\S+(?= \(0x)'); do
    cp --parents "$library" root
  done
  for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "root/bin/$applet"; done
  tar -C root -cf layer.tar .
  cat > config.json << END
{"os": "linux", "architecture": "$(dpkg --print-architecture)",
 "config": {"Env": ["PATH=/bin"], "Cmd": ["sleep", "infinity"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum layer.tar | cut -d ' ' -f 1)"]}}
END
  echo '[{"Config": "config.json", "RepoTags": ["'"$2"'"], "Layers": ["layer.tar"]}]' \
    > manifest.json
  tar -cf "$1" ./*.json layer.tar
  rm -r "$1.parts"
)

node_start_runtime() {
  mkdir -p "$NODE/cni"
  cat > "$NODE/cni/pods.conflist" << END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods",
 "ipam": {"type": "host-local", "subnet": "${node_address%.*}.0/24", "routes": [{"dst": "0.0.0.0/0"}]}}]}
END
  # In this mode, runc does without cgroups.
  printf '#!/bin/sh\nexec runc --rootless=true "$@"\n' > "$NODE/runc"
  chmod +x "$NODE/runc"
  cat > "$NODE/containerd.toml" << END
version = 2
root = "$NODE/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "$node_image"
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
cni = {bin_dir = "$NODE/programs/usr/lib/cni", conf_dir = "$NODE/cni"}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {BinaryName = "$NODE/runc"}
END
  node_spawn containerd containerd --config "$NODE/containerd.toml"
  node_make_image "$NODE/busybox.tar" $node_image
  await node_import "$NODE/busybox.tar"
}

node_start_control_plane() { # with the flags $@ for the API server
  local token key=$NODE/accounts.key ca=$NODE/pki/apiserver.crt
  local common=(--kubeconfig "$KUBECONFIG" --secure-port 0 --leader-elect=false)
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" > "$NODE/tokens"
  openssl genrsa -out "$key" 2048
  install -m 600 /dev/stdin "$KUBECONFIG" << END
apiVersion: v1
kind: Config
current-context: node
contexts: [{name: node, context: {cluster: node, user: admin}}]
clusters: [{name: node, cluster: {server: "https://$node_address", certificate-authority: $ca}}]
users: [{name: admin, user: {token: "$token"}}]
END
  node_spawn apiserver kube-apiserver --etcd-servers http://127.0.0.1:2379 --secure-port 443 \
    --advertise-address $node_address --cert-dir "$NODE/pki" --token-auth-file "$NODE/tokens" \
    --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/16 \
    --kubelet-preferred-address-types InternalIP --disable-admission-plugins TaintNodesByCondition \
    --service-account-issuer https://kubernetes.default.svc \
    --service-account-key-file "$key" --service-account-signing-key-file "$key" "$@"
  await kubectl get --raw /readyz
  # A busy node must not lose its pods.
  node_spawn controllers kube-controller-manager "${common[@]}" --root-ca-file "$ca" \
    --controllers '*,-node-lifecycle-controller,-taint-eviction-controller' \
    --service-account-private-key-file "$key" --flex-volume-plugin-dir "$NODE/plugins"
  node_spawn scheduler kube-scheduler "${common[@]}"
  node_spawn dns python3 "$node_sources/dns.py" $node_address "$ca" "$token"
}

node_kubelet_configuration() {
  cat << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
evictionHard: {memory.available: 1Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
resolvConf: ""
volumePluginDir: $NODE/plugins
END
}

node_start_kubelet() {
  cat > "$NODE/kubelet.yaml" << END
$(node_kubelet_configuration)
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$node_address]
clusterDomain: cluster.local
END
  node_spawn kubelet kubelet --config "$NODE/kubelet.yaml" --kubeconfig "$KUBECONFIG" \
    --node-ip $node_address --root-dir "$NODE/kubelet" --cert-dir "$NODE/kubelet/pki"
}

# The storage class $1, with the binding mode $2 and $3 volumes. The class "local" is the default.
# Each volume serves one claim, and keeps its files in $NODE/volumes/NAME after that.
node_storage() {
  local name
  cat << END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: $1
  annotations: {storageclass.kubernetes.io/is-default-class: "$([ "$1" != local ] || echo true)"}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: $2
END
  for name in $(seq -f "$1-%g" "$3"); do
    mkdir -p "$NODE/volumes/$name"
    cat << END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $name}
spec:
  storageClassName: $1
  accessModes: [ReadWriteOnce]
  capacity: {storage: 32Gi}
  local: {path: $NODE/volumes/$name}
  nodeAffinity:
    required:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]
END
  done
}

node_start() {
  node_is_entered || fail "node_start needs node_enter"
  node_isolate
  node_start_network
  node_spawn store "$1" serve --data-dir "$NODE/store"
  node_start_runtime
  await busybox wget -O - http://127.0.0.1:2379/health
  node_start_control_plane "${@:2}"
  node_start_kubelet
  node_storage local Immediate $node_volumes | kubectl create -f - > /dev/null
  await kubectl wait node/node --for condition=Ready
  await kubectl get serviceaccount/default configmap/kube-root-ca.crt
}
