password=$(kubectl get secret $old -o jsonpath='{.data.etcd-root-password}' | base64 -d)
printf %s "$password" | kubectl create secret generic quorate-root --from-file password=/dev/stdin
kubectl label secret quorate-root app.kubernetes.io/name=quorate
