# See docs/operate/helm.md. Where Bitnami's etcd chart has the same setting, it has the same name.

# 1, 3 or 5 members. 0 stops the cluster, and keeps its members and volumes.
replicaCount: 3

# No image is published. Build one, and push it to your registry.
image:
  # global.imageRegistry takes precedence.
  registry: ""
  repository: quorate
  # The chart's appVersion if empty.
  tag: ""
  digest: ""
  pullPolicy: ""
  # Added to global.imagePullSecrets.
  pullSecrets: []

# NAME, below, is RELEASE-CHART, where CHART is nameOverride, the alias or "quorate". It names the
# volumes, so it must never change.
nameOverride: ""
fullnameOverride: ""
clusterDomain: cluster.local

tls:
  # none:        no TLS, for a trial. Cannot be changed to or from once the volumes exist.
  # generated:   Helm creates the secrets once. They are valid for ten years.
  # certManager: cert-manager creates and renews them.
  # existing:    you create them, each with tls.crt, tls.key and ca.crt.
  mode: generated
  # NAME-client-tls, NAME-peer-tls and NAME-user-tls if empty.
  clientSecret: ""
  peerSecret: ""
  userSecret: ""

auth:
  rbac:
    # Creates the user root, and enables authentication.
    create: false
    # The first password; random if empty. It is stored in the secret NAME-root.
    rootPassword: ""
    # Your own secret instead.
    existingSecret: ""
    existingSecretPasswordKey: password

# Kubernetes does not let an upgrade change these.
persistence:
  # At least four times the quota, plus 480 MiB; see docs/operate/sizing.md#disk.
  size: 17Gi
  # Otherwise global.defaultStorageClass, global.storageClass or the cluster's default. "-" is none.
  storageClass: ""

quotaBackendBytes: 4294967296
autoCompactionMode: periodic
autoCompactionRetention: 1h
# Other flags, as variables such as ETCD_MAX_REQUEST_BYTES.
extraEnvVars: []

# At most a quarter of the memory limit.
heap: 512m
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  # No CPU limit, since a throttled member misses heartbeats.
  limits:
    memory: 2Gi

backup:
  enabled: false
  schedule: "*/4 * * * *"
  keep: 7
  # With target, endpoint, key, credentials and optionally region. NAME-backup if empty.
  existingSecret: ""
  # An account with a web identity, which replaces the credentials in the secret.
  serviceAccountName: ""

metrics:
  # A ServiceMonitor. Requires the Prometheus operator, like the rules.
  enabled: false
  prometheusRule:
    enabled: false
  # A ConfigMap for Grafana's sidecar.
  dashboard:
    enabled: false
  # For all three, so that Prometheus and Grafana select them.
  labels: {}

networkPolicy:
  enabled: true
  # The only namespace that may read metrics.
  metricsNamespace: monitoring

# For all pods, including those of jobs. On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
nodeSelector: {}
tolerations: []

# For the members.
affinity: {}
priorityClassName: ""
podLabels: {}
podAnnotations: {}
