helm uninstall quorate --ignore-not-found
kubectl delete pod,pvc quorate-import
kubectl delete pvc -l app.kubernetes.io/name=quorate
