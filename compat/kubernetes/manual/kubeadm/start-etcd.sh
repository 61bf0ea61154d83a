cd /etc/kubernetes &&
mkdir /var/lib/etcd-quorate && mv /var/lib/etcd/* /var/lib/etcd-quorate/ &&
mv /var/lib/etcd-restored/member /var/lib/etcd/ &&
sed -i "s|image: .*|image: $etcd_image|" etcd.yaml &&
mv etcd.yaml kube-apiserver.yaml manifests/
