{{- /* Refuses values before anything is changed. Renders nothing. */ -}}
{{- $name := include "quorate.name" . }}
{{- $rbac := .Values.auth.rbac }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]*[a-z0-9])?$" $name) }}
{{- fail (printf "%q cannot name a service, which begins with a letter; set fullnameOverride" $name) }}
{{- end }}

{{- /* An upgrade without --reuse-values forgets an override. */}}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $origin := dig "metadata" "annotations" "quorate/origin" "" . }}
{{- if and (eq $origin (include "quorate.origin" $)) (ne .metadata.name $name) }}
{{- fail (printf "this would replace the cluster %s with an empty one named %s; set fullnameOverride=%[1]s" .metadata.name $name) }}
{{- end }}
{{- end }}

{{- if and (not $rbac.create) (or $rbac.rootPassword $rbac.existingSecret) }}
{{- fail "a root password is given, but auth.rbac.create is false" }}
{{- end }}
{{- if and $rbac.rootPassword $rbac.existingSecret }}
{{- fail "set either auth.rbac.rootPassword or auth.rbac.existingSecret" }}
{{- end }}

{{- $users := list }}
{{- range .Values.auth.users }}
{{- if not $rbac.create }}{{ fail "auth.users needs auth.rbac.create" }}{{ end }}
{{- if has .name $users }}{{ fail (printf "auth.users has %s twice" .name) }}{{ end }}
{{- if and .noPassword (or .existingSecret (eq $.Values.tls.mode "none")) }}
{{- fail (printf "the user %s has noPassword, which needs TLS and no existingSecret" .name) }}
{{- end }}
{{- $users = append $users .name }}
{{- end }}

{{- if and .Values.tls.issuerRef (ne .Values.tls.mode "certManager") }}
{{- fail "tls.issuerRef needs tls.mode=certManager" }}
{{- end }}
{{- with and (eq .Values.tls.mode "generated") (lookup "v1" "Secret" .Release.Namespace (include "quorate.tlsSecret" (list . "client"))) }}
{{- $issued := dig "metadata" "annotations" "quorate/extra-hosts" "" . }}
{{- $secret := .metadata.name }}
{{- range concat ($.Values.tls.extraDnsNames | default list) ($.Values.tls.extraIpAddresses | default list) }}
{{- if not (contains (quote .) $issued) }}
{{- fail (printf "the certificate in %s lacks %s; replace the certificates, see docs/operate/helm.md#certificates" $secret .) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A bucket has no mark, so a first pod that lost its volume would begin a second cluster. */}}
{{- with .Values.startFromSnapshot }}
{{- if and .enabled (not .existingClaim) }}
{{- if not $.Values.backup.enabled }}{{ fail "startFromSnapshot needs existingClaim, or backup.enabled for the bucket" }}{{ end }}
{{- if gt (int $.Values.replicaCount) 1 }}{{ fail "restore from a bucket with replicaCount=1, and unset startFromSnapshot.enabled before you add members" }}{{ end }}
{{- if .snapshotFilename }}{{ fail "startFromSnapshot.snapshotFilename needs existingClaim" }}{{ end }}
{{- end }}
{{- end }}

{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-root") }}
{{- if not $rbac.create }}
{{- fail (printf "auth.rbac.create is false, but the cluster may still demand the password in the secret %s-root; run \"quorate ctl auth disable\", and delete the secret" $name) }}
{{- end }}
{{- if and $rbac.rootPassword (ne (b64enc $rbac.rootPassword) (dig "data" "password" "" .)) }}
{{- fail (printf "auth.rbac.rootPassword differs from the secret %s-root; change the password in the cluster and in the secret first" $name) }}
{{- end }}
{{- end }}

{{- /* With an existingSecret, only the backups show that the cluster demands a password. */}}
{{- with lookup "batch/v1" "CronJob" .Release.Namespace (print $name "-backup") }}
{{- if and (not $rbac.create) (toJson .spec | contains "\"ETCDCTL_PASSWORD\"") }}
{{- fail (printf "auth.rbac.create is false, but the backups log in, so the cluster may still demand a password; run \"quorate ctl auth disable\", and delete the CronJob %s-backup" $name) }}
{{- end }}
{{- end }}

{{- if and .Values.backup.enabled .Values.disasterRecovery.enabled }}
{{- fail "set either backup.enabled, for a bucket, or disasterRecovery.enabled, for a volume" }}
{{- end }}

{{- /*
The controller replaces pods from the last to the first. It waits for each, but not for those before
it.
*/}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- $isChanged := ne (dig "metadata" "annotations" "quorate/template" "" .) (include "quorate.member" $ | sha256sum) }}
{{- /* After OnDelete, pods may still have an earlier template. */}}
{{- $isChanged = or $isChanged (eq (dig "spec" "updateStrategy" "type" "" .) "OnDelete") }}
{{- if and $isChanged $.Values.replicaCount (ne (($.Values.updateStrategy).type | default "") "OnDelete") }}
{{- $down := "" }}
{{- range $ordinal := until (int .spec.replicas) }}
{{- $pod := printf "%s-%d" $name $ordinal }}
{{- $isReady := false }}
{{- range dig "status" "conditions" list (lookup "v1" "Pod" $.Release.Namespace $pod) }}
{{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
{{- end }}
{{- if and $isReady $down }}
{{- fail (printf "%s is not ready, so this upgrade would stop a second member; repair it first, or set updateStrategy.type=OnDelete and delete the pods yourself" $down) }}
{{- else if not $isReady }}
{{- $down = $down | default $pod }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
A claim has the labels that its StatefulSet selects, which here is only the name. Bitnami's chart
selects the name "etcd" and the instance. A member checks the contents of its volume itself.
*/}}
{{- if ne (lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "serviceName" "") (print $name "-peers") }}
{{- range until (int .Values.replicaCount | max 1 | int) }}
{{- with lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/name") "etcd") (hasKey $labels "app.kubernetes.io/instance") }}
{{- fail (printf "by its labels, the claim %s belongs to another StatefulSet; restore a snapshot into a release with another name, see docs/operate/helm.md#volumes-of-another-chart" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* Under that name, this chart would select the pods and claims of any such release. */}}
{{- if eq $name "etcd" }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (hasPrefix "data-" .metadata.name) (eq (get $labels "app.kubernetes.io/name") "etcd") (hasKey $labels "app.kubernetes.io/instance") }}
{{- fail (printf "the claim %s of another StatefulSet has the name label etcd, which this release would select; choose another fullnameOverride" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The members know each other by URLs, which are stored on the volumes. */}}
{{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- $scheme := dig "metadata" "annotations" "quorate/scheme" "https" . }}
{{- if ne $scheme (include "quorate.scheme" $) }}
{{- fail (printf "the members on the volumes of %s have %s URLs, so tls.mode cannot be %s; restore a snapshot into a new release" $name $scheme $.Values.tls.mode) }}
{{- end }}
{{- end }}

{{- /* A member does not start with both a flag and its variable. */}}
{{- $set := include "quorate.member" . }}
{{- range .Values.extraEnvVars }}
{{- $flag := trimPrefix "ETCD_" .name | lower | replace "_" "-" }}
{{- if and (hasPrefix "ETCD_" .name) (regexMatch (printf "- --%s[=\n]" $flag) $set) }}
{{- fail (printf "extraEnvVars has %s, but the chart sets --%s; see values.yaml" .name $flag) }}
{{- end }}
{{- end }}
