helm uninstall quorate
kubectl delete service/$old secret/$old --ignore-not-found
helm rollback $release "$(helm history $release | awk 'END { print $1 }')" --wait --timeout 10m
