{{- $name := include "quorate.name" . }}
{{- $rbac := .Values.auth.rbac }}
{{- if $rbac.create }}
{{- if not (or $rbac.existingSecret (lookup "v1" "Secret" .Release.Namespace (print $name "-root"))) }}
{{- if or $rbac.rootPassword (include "quorate.rendersSecrets" .) }}
---
{{ include "quorate.secretOnce" (list . (print $name "-root")) }}
data:
  password: {{ $rbac.rootPassword | default (randAlphaNum 32) | b64enc | quote }}
{{- end }}
{{- end }}
{{- range include "quorate.userSecrets" . | fromJsonArray }}
{{- if and (include "quorate.rendersSecrets" $) (not (lookup "v1" "Secret" $.Release.Namespace .)) }}
---
{{ include "quorate.secretOnce" (list $ .) }}
data:
  password: {{ randAlphaNum 32 | b64enc | quote }}
{{- end }}
{{- end }}
{{- if .Values.replicaCount }}
---
# A hook, so that Helm succeeds only if the cluster demands the password in the secret.
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "quorate.identity" (list . "-password") | nindent 2 }}
  annotations:
    {{- include "quorate.annotations" (list .) | nindent 4 }}
    helm.sh/hook: post-install,post-upgrade
    # Before the hooks of a parent chart, which may add users.
    helm.sh/hook-weight: "-100"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 3600
  template:
    metadata:
      labels: {{ include "quorate.jobLabels" (list . "password") }}
    spec:
      {{- include "quorate.script" (list . "password" (include "quorate.userVariables" .) (print (.Files.Get "files/password.sh") "\n" (.Files.Get "files/users.sh"))) | nindent 6 }}
{{- end }}
{{- end }}

{{- /* The secrets with the passwords that the chart generates for users, in JSON. */}}
{{- define "quorate.userSecrets" -}}
{{- $secrets := list }}
{{- range .Values.auth.users }}
{{- if not (or .existingSecret .noPassword) }}
{{- $secrets = append $secrets (printf "%s-%s-password" (include "quorate.name" $) .name) }}
{{- end }}
{{- end }}
{{- toJson $secrets }}
{{- end }}

{{- /* The variables that files/users.sh reads. */}}
{{- define "quorate.userVariables" -}}
{{- $lines := list }}
{{- range $number, $user := .Values.auth.users }}
{{- $login := ternary "certificate" "password" (eq (toString .noPassword) "true") }}
{{- $permissions := list }}
{{- range .permissions }}{{ $permissions = append $permissions (print .access ":" .prefix) }}{{ end }}
{{- $role := printf "chart:%s:%s:%s" .name $login (join " " $permissions | sha256sum | trunc 12) }}
{{- $lines = append $lines (concat (list .name $login $role) $permissions | join " ") }}
{{- if not .noPassword }}
- name: PASSWORD_{{ $number }}
  valueFrom:
    secretKeyRef:
      name: {{ .existingSecret | default (printf "%s-%s-password" (include "quorate.name" $) .name) | quote }}
      key: {{ and .existingSecret .existingSecretPasswordKey | default "password" | quote }}
{{- end }}
{{- end }}
- name: USERS
  value: {{ join "\n" $lines | replace "$" "$$" | toJson }}
{{- end }}
