{{/*
The name of the StatefulSet, which begins all other names. It has at most 45 characters, since that
of a CronJob may have 52. A longer one ends with a hash, so that two releases stay apart.
*/}}
{{- define "quorate.name" -}}
{{- $chart := .Values.nameOverride | default .Chart.Name -}}
{{- $name := contains $chart .Release.Name | ternary .Release.Name (print .Release.Name "-" $chart) -}}
{{- $name = .Values.fullnameOverride | default $name | lower | replace "." "-" | replace "_" "-" -}}
{{- if gt (len $name) 45 -}}
{{- $name = print (trunc 36 $name) "-" (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Unique in the namespace, also among the aliases in one release. It can never change. */}}
{{- define "quorate.selector" -}}
app.kubernetes.io/name: {{ include "quorate.name" . | quote }}
{{- end -}}

{{/* The release, and the place of this chart in it, such as shop:shop/charts/etcd. */}}
{{- define "quorate.origin" -}}
{{ .Release.Name }}:{{ dir .Template.BasePath }}
{{- end -}}

{{/* Takes the context, the suffix of the name, and optionally more labels. */}}
{{- define "quorate.metadata" -}}
{{- $ := first . -}}
name: {{ print (include "quorate.name" $) (index . 1) | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels:
  {{- include "quorate.selector" $ | nindent 2 }}
  app.kubernetes.io/instance: {{ $.Release.Name | quote }}
  app.kubernetes.io/managed-by: {{ $.Release.Service }}
  {{- range slice . 2 }}
  {{- with . }}{{ toYaml . | nindent 2 }}{{ end }}
  {{- end }}
{{- end -}}

{{- define "quorate.scheme" -}}
{{- eq .Values.tls.mode "none" | ternary "http" "https" -}}
{{- end -}}

{{/* Takes the context, and "client", "peer" or "user". */}}
{{- define "quorate.tlsSecret" -}}
{{- $ := first . -}}
{{- get $.Values.tls (print (last .) "Secret") | default (print (include "quorate.name" $) "-" (last .) "-tls") -}}
{{- end -}}

{{- define "quorate.tlsVolume" -}}
- name: {{ last . }}-tls
  secret:
    secretName: {{ include "quorate.tlsSecret" . | quote }}
    defaultMode: 0440
{{- end -}}

{{/* The image, and what else all containers have in common. */}}
{{- define "quorate.container" -}}
{{- $image := .Values.image -}}
{{- $registry := (.Values.global | default dict).imageRegistry | default $image.registry -}}
{{- $version := print ":" ($image.tag | default .Chart.AppVersion) -}}
{{- with $image.digest }}{{ $version = print "@" . }}{{ end -}}
image: {{ print (list $registry $image.repository | compact | join "/") $version | quote }}
{{- with $image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  privileged: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* What all pods have in common. */}}
{{- define "quorate.pod" -}}
enableServiceLinks: false
{{- $global := (.Values.global | default dict).imagePullSecrets | default list }}
{{- with concat $global (.Values.image.pullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "map" . }}{{ .name | quote }}{{ else }}{{ quote . }}{{ end }}
  {{- end }}
{{- end }}
{{- range $key := list "nodeSelector" "tolerations" }}
{{- with get $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end -}}

{{/* The flags with which ctl and utl connect. */}}
{{- define "quorate.connect" -}}
- --endpoints={{ include "quorate.scheme" . }}://{{ include "quorate.name" . }}:2379
{{- if ne .Values.tls.mode "none" }}
- --cacert=/etc/quorate/user-tls/ca.crt
- --cert=/etc/quorate/user-tls/tls.crt
- --key=/etc/quorate/user-tls/tls.key
{{- end }}
{{- end -}}

{{/* The variables with which ctl and utl log in. */}}
{{- define "quorate.login" -}}
{{- $rbac := .Values.auth.rbac -}}
- name: ETCDCTL_USER
  value: root
- name: ETCDCTL_PASSWORD
  valueFrom:
    secretKeyRef:
      name: {{ $rbac.existingSecret | default (print (include "quorate.name" .) "-root") | quote }}
      key: {{ empty $rbac.existingSecret | ternary "password" $rbac.existingSecretPasswordKey | quote }}
{{- end -}}

{{/* A pod that runs a script with the flags that connect. Takes the context, a name and the script. */}}
{{- define "quorate.script" -}}
{{- $ := first . -}}
{{- $tls := ne $.Values.tls.mode "none" -}}
restartPolicy: Never
automountServiceAccountToken: false
{{ include "quorate.pod" $ }}
securityContext: {{ toJson $.Values.podSecurityContext }}
containers:
  - name: {{ index . 1 }}
    {{- include "quorate.container" $ | nindent 4 }}
    command:
      - sh
      - -c
      - |
        {{- last . | trim | nindent 8 }}
      - {{ index . 1 }}
    args:
      {{- include "quorate.connect" $ | nindent 6 }}
      # On a busy node, the first TLS handshake of a JVM takes longer than the defaults allow.
      - --dial-timeout=30s
      - --command-timeout=30s
    {{- if $.Values.auth.rbac.create }}
    env:
      {{- include "quorate.login" $ | nindent 6 }}
    {{- end }}
    resources:
      requests: {cpu: 100m, memory: 128Mi}
      limits: {memory: 512Mi}
    volumeMounts:
      - {name: tmp, mountPath: /tmp}
      {{- if $tls }}
      - {name: user-tls, mountPath: /etc/quorate/user-tls, readOnly: true}
      {{- end }}
volumes:
  - name: tmp
    emptyDir: {sizeLimit: 64Mi}
  {{- if $tls }}
  {{- include "quorate.tlsVolume" (list $ "user") | nindent 2 }}
  {{- end }}
{{- end -}}

{{/*
The metadata of a secret that is created once. Takes the context and the name.

With a cluster, it is rendered only if it is missing, and as a hook, which no upgrade, rollback or
uninstall touches. Without one, as in "helm template" and Argo CD, lookup finds nothing, not even an
empty list, and each rendering has new contents. The API server then has to refuse them.
*/}}
{{- define "quorate.secretOnce" -}}
{{- $ := first . -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ last . | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "quorate.selector" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
{{- if lookup "v1" "ServiceAccount" $.Release.Namespace "" }}
    helm.sh/hook: pre-install,pre-upgrade
{{- else }}
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
immutable: true
{{- end }}
{{- end -}}
