k8s/image/build
image=registry.example/quorate/etcd:3.7.5-quorate.X.Y.Z
skopeo copy docker-archive:target/image/etcd.tar "docker://$image"
