helm upgrade $release $old_chart --version $old_version --reuse-values \
  --set removeMemberOnContainerTermination=false
kubectl rollout status statefulset/$old --timeout 10m
