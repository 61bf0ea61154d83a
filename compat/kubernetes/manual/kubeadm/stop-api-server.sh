mv /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/
