# The default values of the chart in release 0.5.0.
replicaCount: 3
image:
  registry: ""
  repository: quorate
  tag: ""
  digest: ""
  pullPolicy: ""
  pullSecrets: []
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local
commonLabels: {}
commonAnnotations: {}
renderOnce: false
tls:
  mode: generated
  clientSecret: ""
  peerSecret: ""
  userSecret: ""
auth:
  rbac:
    create: false
    rootPassword: ""
    existingSecret: ""
    existingSecretPasswordKey: password
persistence:
  size: 17Gi
  storageClass: ""
quotaBackendBytes: 0
autoCompactionMode: periodic
autoCompactionRetention: 1h
extraEnvVars: []
heap: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi
backup:
  enabled: false
  schedule: "*/4 * * * *"
  keep: 7
  keepFor: ""
  baseEvery: ""
  existingSecret: ""
  serviceAccountName: ""
disasterRecovery:
  enabled: false
  cronjob:
    schedule: ""
    snapshotHistoryLimit: 0
  pvc:
    existingClaim: ""
    size: ""
    storageClassName: ""
    accessModes: [ReadWriteOnce]
startFromSnapshot:
  enabled: false
  existingClaim: ""
  snapshotFilename: ""
  extraFlags: []
service:
  type: ""
  annotations: {}
  nodePorts:
    client: ""
  headless:
    annotations: {}
serviceAccount:
  create: true
  name: ""
  annotations: {}
  labels: {}
pdb:
  create: true
  minAvailable: ""
  maxUnavailable: 1
updateStrategy:
  type: RollingUpdate
metrics:
  enabled: false
  prometheusRule:
    enabled: false
  dashboard:
    enabled: false
  labels: {}
networkPolicy:
  enabled: true
  metricsNamespace: monitoring
  allowExternal: true
  ingressNSMatchLabels: {}
  ingressNSPodMatchLabels: {}
  extraIngress: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podLabels: {}
podAnnotations: {}
topologySpreadConstraints: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
