# See docs/operate/helm.md. Where Bitnami's etcd chart has the same setting, it has the same name.

# 1, 3 or 5 members. 0 stops the cluster, and keeps its members and volumes.
replicaCount: 3

# If no registry is set here, build the image, push it to your registry, and name that.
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

# For all objects. The labels are also those of all pods.
commonLabels: {}
commonAnnotations: {}

# Lets "helm template" print generated secrets, which differ each time, instead of a job that
# creates them. Not for Argo CD.
renderOnce: false

tls:
  # none:        no TLS, for a trial. Cannot be changed to or from once the volumes exist.
  # generated:   the chart creates the secrets once. They are valid for ten years.
  # certManager: cert-manager creates and renews them.
  # existing:    you create them, each with tls.crt, tls.key and ca.crt.
  mode: generated
  # NAME-client-tls, NAME-peer-tls and NAME-user-tls if empty.
  clientSecret: ""
  peerSecret: ""
  userSecret: ""
  # For certManager: an existing issuer of the members' server certificate, such as
  # {kind: ClusterIssuer, name: company}. It must provide ca.crt.
  issuerRef: {}
  # Further hosts of the service. Its loadBalancerIP and externalIPs are added anyway.
  extraDnsNames: []
  extraIpAddresses: []

auth:
  rbac:
    # Creates the user root, and enables authentication.
    create: false
    # The first password; random if empty. It is stored in the secret NAME-root.
    rootPassword: ""
    # Your own secret instead.
    existingSecret: ""
    existingSecretPasswordKey: password
  # The users of applications. Each has a name, and permissions with a prefix and an access of read,
  # write or readwrite. Its password is generated in the secret NAME-USER-password, unless it has an
  # existingSecret and optionally an existingSecretPasswordKey, or noPassword for a certificate.
  users: []

# Kubernetes does not let an upgrade change these.
persistence:
  size: 17Gi
  # Otherwise global.defaultStorageClass, global.storageClass or the cluster's default. "-" is none.
  storageClass: ""

# 0 for a quarter of persistence.size less 480 MiB; see docs/operate/sizing.md#disk.
# It is at least 4 GiB on a volume of 8.5Gi or more, so use at least 17Gi there, or set it.
# Under Argo CD, the default is at least 4 GiB on any volume.
quotaBackendBytes: 0
autoCompactionMode: periodic
autoCompactionRetention: 1h
# Other flags, as variables such as ETCD_MAX_REQUEST_BYTES.
extraEnvVars: []

# If empty, a quarter of the memory limit, up to 2g; 512m without a limit.
heap: ""
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  # No CPU limit, since a throttled member misses heartbeats.
  limits:
    memory: 2Gi

# Backups to a bucket.
backup:
  enabled: false
  schedule: "*/4 * * * *"
  # The number of chains to keep, and of days with a restore point, up to seven.
  keep: 7
  # A period to keep as well, such as 90d, or 0 for none. If empty, the target keeps its period.
  keepFor: ""
  # The interval between full backups. 24h if empty.
  baseEvery: ""
  # With target, endpoint, key, credentials and optionally region. NAME-backup if empty.
  existingSecret: ""
  # An account with a web identity or EKS Pod Identity, instead of the credentials in the secret.
  serviceAccountName: ""
  # Flags of "quorate utl backup", and variables. Each replaces the chart's own of the same name.
  extraArgs: []
  extraEnvVars: []
  # The restore of startFromSnapshot mounts these too.
  extraVolumes: []
  extraVolumeMounts: []
  podAnnotations: {}
  priorityClassName: ""
  resources:
    requests:
      cpu: 100m
      memory: 512Mi
    limits:
      memory: 1Gi
  # A job that takes longer is stopped. If 0, an hour plus half an hour for each GiB of the quota.
  activeDeadlineSeconds: 0

# Backups to a volume instead, without encryption. Nothing restores them automatically.
# The values of backup also apply to them, except for enabled and existingSecret.
disasterRecovery:
  enabled: false
  # backup.schedule and backup.keep if empty.
  cronjob:
    schedule: ""
    snapshotHistoryLimit: 0
  pvc:
    # NAME-backup is created if this is empty, and kept after an uninstall.
    existingClaim: ""
    # persistence.size if empty.
    size: ""
    storageClassName: ""
    accessModes: [ReadWriteOnce]

# Restores a new cluster, once. All pods mount the claim, and the first one writes a mark to it.
startFromSnapshot:
  enabled: false
  # If empty, one member is restored from the bucket of backup instead.
  existingClaim: ""
  # The second to restore, such as "2026-12-24T02:00:00Z". The latest if empty.
  time: ""
  # A snapshot of Quorate or etcd. If empty, the latest backup of disasterRecovery.
  snapshotFilename: ""
  # For the restore, such as the flag that a refusal names.
  extraFlags: []

# The service for clients. It also takes clusterIP, externalIPs, externalTrafficPolicy,
# loadBalancerClass, loadBalancerIP, loadBalancerSourceRanges, sessionAffinity and its Config.
service:
  type: ""
  annotations: {}
  nodePorts:
    client: ""
  headless:
    annotations: {}

serviceAccount:
  create: true
  # NAME if empty, or "default" if it is not created. It may read the StatefulSet.
  name: ""
  annotations: {}
  labels: {}

pdb:
  create: true
  # Takes precedence.
  minAvailable: ""
  maxUnavailable: 1

updateStrategy:
  # With OnDelete, an upgrade replaces only the pods that you delete.
  type: RollingUpdate

metrics:
  # A ServiceMonitor. Requires the Prometheus operator, like the rules.
  enabled: false
  prometheusRule:
    enabled: false
    # Alerts to omit, such as {QuorateMemberDown: true}.
    disabled: {}
    # Where you publish docs/operate/runbook.md, for the links in the alerts.
    runbookUrl: ""
  # A ConfigMap for Grafana's sidecar. The members then measure latencies.
  dashboard:
    enabled: false
  # For all three, so that Prometheus and Grafana select them.
  labels: {}

networkPolicy:
  enabled: true
  # The only namespace that may read metrics.
  metricsNamespace: monitoring
  # If false, the client port admits only pods of this namespace with the label NAME-client: "true",
  # the chart's own, and those that the next two select.
  allowExternal: true
  ingressNSMatchLabels: {}
  ingressNSPodMatchLabels: {}
  extraIngress: []

# For all pods, including those of jobs. On OpenShift, ids of 65532 are omitted; see
# docs/operate/helm.md#openshift.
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
# Replace the spreading over nodes and zones. A missing labelSelector selects the members.
topologySpreadConstraints: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
sidecars: []
