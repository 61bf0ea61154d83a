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

{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-root") }}
{{- if not $rbac.create }}
{{- fail (printf "auth.rbac.create is false, but the cluster may still demand the password in the secret %s-root; run \"quorate ctl auth disable\", and delete the secret" $name) }}
{{- end }}
{{- if and $rbac.rootPassword (ne (b64enc $rbac.rootPassword) (dig "data" "password" "" .)) }}
{{- fail (printf "auth.rbac.rootPassword differs from the secret %s-root; change the password in the cluster and in the secret first" $name) }}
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
{{- $set := include (print .Template.BasePath "/statefulset.yaml") . }}
{{- range .Values.extraEnvVars }}
{{- $flag := trimPrefix "ETCD_" .name | lower | replace "_" "-" }}
{{- if and (hasPrefix "ETCD_" .name) (regexMatch (printf "- --%s[=\n]" $flag) $set) }}
{{- fail (printf "extraEnvVars has %s, but the chart sets --%s; see values.yaml" .name $flag) }}
{{- end }}
{{- end }}
