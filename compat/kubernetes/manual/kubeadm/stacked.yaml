apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
etcd:
  local:
    imageRepository: registry.example/quorate
    imageTag: 3.7.5-quorate.X.Y.Z
    extraEnvs: [{name: QUORATE_HEAP, value: 512m}]   # optional
