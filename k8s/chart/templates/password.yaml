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
      {{- include "quorate.script" (list . "password" (.Files.Get "files/password.sh")) | nindent 6 }}
{{- end }}
{{- end }}
