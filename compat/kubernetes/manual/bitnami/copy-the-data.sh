revision() {
  printf %s "$password" | kubectl exec -i $old-0 -c etcd -- \
    sh -c 'etcdctl --user "root:$(cat)" get any -w fields' | grep '^"Revision"'
}
saved=$(revision)
kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: quorate-import}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 8Gi}}
---
apiVersion: v1
kind: Pod
metadata:
  name: quorate-import
  labels: {$old-client: "true"}
spec:
  restartPolicy: OnFailure
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: save
      image: $registry/quorate:$version
      args: [ctl, snapshot, save, /import/etcd.db, --user=root, --dial-timeout=30s]
      env:
        - {name: ETCDCTL_ENDPOINTS, value: "http://$old-0.$old-headless:2379"}
        - {name: ETCDCTL_PASSWORD, valueFrom: {secretKeyRef: {name: quorate-root, key: password}}}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: import, mountPath: /import}
  volumes:
    - {name: import, persistentVolumeClaim: {claimName: quorate-import}}
END
kubectl wait pod/quorate-import --for jsonpath='{.status.phase}'=Succeeded --timeout 10m
helm install quorate k8s/chart --wait --timeout 10m \
  --set image.registry=$registry,image.tag=$version \
  --set replicaCount=1,tls.mode=none,auth.rbac.create=true \
  --set startFromSnapshot.enabled=true,startFromSnapshot.existingClaim=quorate-import \
  --set startFromSnapshot.snapshotFilename=etcd.db
