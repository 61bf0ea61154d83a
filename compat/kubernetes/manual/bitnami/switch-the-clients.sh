helm upgrade quorate k8s/chart --wait --timeout 10m --reuse-values --set startFromSnapshot.enabled=false
helm upgrade quorate k8s/chart --wait --timeout 10m --reuse-values --set replicaCount=3
kubectl expose service quorate --name $old
printf %s "$password" | kubectl create secret generic $old --from-file etcd-root-password=/dev/stdin
