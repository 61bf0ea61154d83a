etcdutl snapshot restore /var/lib/etcd-snapshot.db --data-dir /var/lib/etcd-restored \
  --name "$node" --initial-advertise-peer-urls "$peer_url" --initial-cluster "$cluster" &&
mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/
