sed -i "s|image: .*|image: $image|" /etc/kubernetes/manifests/etcd.yaml
