{{- /*
Without a cluster, the chart cannot see which secrets exist. A job then creates the missing ones, so
that all renderings are alike. The pods wait for their secrets, so the job need not be a hook.
*/ -}}
{{- $name := print (include "quorate.name" .) "-secrets" }}
{{- $rbac := .Values.auth.rbac }}
{{- $secrets := list }}
{{- $authorities := list }}
{{- $passwords := list }}
{{- if eq .Values.tls.mode "generated" }}
{{- range $authority, $certificates := include "quorate.authorities" . | fromJson }}
{{- $issued := list }}
{{- range $certificates }}
{{- $secret := include "quorate.secretOnce" (list $ (include "quorate.tlsSecret" (list $ .id))) | fromYaml }}
{{- $secrets = append $secrets $secret.metadata.name }}
{{- $issued = append $issued (dict "commonName" .cn "hosts" (concat .names .ips | default list) "secret" (set $secret "type" "kubernetes.io/tls")) }}
{{- end }}
{{- $authorities = append $authorities (dict "commonName" (printf "quorate-%s-ca" $authority) "days" 3650 "certificates" $issued) }}
{{- end }}
{{- end }}
{{- if and $rbac.create (not $rbac.existingSecret) (not $rbac.rootPassword) }}
{{- $secrets = append $secrets (print (include "quorate.name" .) "-root") }}
{{- $passwords = list (include "quorate.secretOnce" (list . (last $secrets)) | fromYaml) }}
{{- end }}
{{- range include "quorate.userSecrets" . | fromJsonArray }}
{{- $secrets = append $secrets . }}
{{- $passwords = append $passwords (include "quorate.secretOnce" (list $ .) | fromYaml) }}
{{- end }}

{{- if and $secrets (not (include "quorate.rendersSecrets" .)) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "quorate.metadata" (list . "-secrets") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "quorate.metadata" (list . "-secrets") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson $secrets }}
    verbs: [get]
  # Kubernetes cannot limit this verb to names.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "quorate.metadata" (list . "-secrets") | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace | quote }}
---
{{- $pod := include "quorate.secretsPod" (list . (dict "authorities" $authorities "passwords" $passwords)) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* The pod of a job cannot change, so another pod needs another name. */}}
  {{- include "quorate.metadata" (list . (print "-secrets-" (sha256sum $pod | trunc 8))) | nindent 2 }}
spec:
  template:
    {{- nindent 4 $pod }}
{{- end }}

{{- /* Takes the context, and the plan for the command. */}}
{{- define "quorate.secretsPod" -}}
{{- $ := first . -}}
metadata:
  labels: {{ include "quorate.jobLabels" (list $ "secrets") }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "quorate.name" $ }}-secrets
  automountServiceAccountToken: true
  {{- include "quorate.pod" $ | nindent 2 }}
  securityContext: {{ include "quorate.podSecurityContext" $ }}
  containers:
    - name: secrets
      {{- include "quorate.container" $ | nindent 6 }}
      args:
        - utl
        - chart-secrets
        - {{ last . | toJson | quote }}
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 512Mi}
{{- end }}
