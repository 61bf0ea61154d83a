# The default values of the chart in release 0.1.2.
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
quotaBackendBytes: 4294967296
autoCompactionMode: periodic
autoCompactionRetention: 1h
extraEnvVars: []
heap: 512m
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
  existingSecret: ""
  serviceAccountName: ""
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
