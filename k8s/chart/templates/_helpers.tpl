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

{{/* Name and labels. Takes the context, the suffix of the name, and optionally more labels. */}}
{{- define "quorate.identity" -}}
{{- $ := first . -}}
{{- $labels := dict "app.kubernetes.io/instance" $.Release.Name "app.kubernetes.io/managed-by" $.Release.Service -}}
{{- range concat (list (include "quorate.selector" $ | fromYaml)) (slice . 2) (list $.Values.commonLabels) -}}
{{- $labels = merge $labels (. | default dict) -}}
{{- end -}}
name: {{ print (include "quorate.name" $) (index . 1) | quote }}
namespace: {{ $.Release.Namespace | quote }}
labels: {{ toJson $labels }}
{{- end -}}

{{/* The entries of a map of annotations. Takes the context, and optionally more of them. */}}
{{- define "quorate.annotations" -}}
{{- $all := dict -}}
{{- range append (rest .) (first .).Values.commonAnnotations }}{{ $all = merge $all (. | default dict) }}{{ end -}}
{{- with $all }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* The metadata of an object without annotations of its own. Takes the same as quorate.identity. */}}
{{- define "quorate.metadata" -}}
{{ include "quorate.identity" . }}
{{- include "quorate.annotated" (list (first .)) }}
{{- end -}}

{{/* The field annotations on a new line, unless it is empty. Takes the same as quorate.annotations. */}}
{{- define "quorate.annotated" -}}
{{- with include "quorate.annotations" . }}
annotations:
  {{- nindent 2 . }}
{{- end }}
{{- end -}}

{{/* The labels of a job's pod, not those that services select. Takes the context and a name. */}}
{{- define "quorate.jobLabels" -}}
{{- $name := print (include "quorate.name" (first .)) "-" (last .) -}}
{{- merge (dict "app.kubernetes.io/name" $name) ((first .).Values.commonLabels | default dict) | toJson -}}
{{- end -}}

{{- define "quorate.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict -}}
{{- $account.name | default (dig "create" true $account | ternary (include "quorate.name" .) "default") -}}
{{- end -}}

{{/* A size of Kubernetes in MiB, rounded down. */}}
{{- define "quorate.mebibytes" -}}
{{- $text := kindIs "string" . | ternary . (int64 . | toString) -}}
{{- $unit := regexFind "[A-Za-z]*$" $text -}}
{{- $bytes := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 "Ei" 1152921504606846976 -}}
{{- $factor := get $bytes $unit | default "" | required (printf "%s is not a size such as 2Gi" $text) -}}
{{- divf (mulf (trimSuffix $unit $text | float64) $factor) 1048576 | floor | int64 -}}
{{- end -}}

{{/* The memory limit of a member in MiB; 0 without one. */}}
{{- define "quorate.memoryLimit" -}}
{{- include "quorate.mebibytes" (((.Values.resources).limits).memory | default 0) -}}
{{- end -}}

{{/* Not empty if the launcher derives the heap at each start, from the limit that applies then. */}}
{{- define "quorate.derivesHeap" -}}
{{- if and (not .Values.heap) (include "quorate.memoryLimit" . | int64) }}true{{ end -}}
{{- end -}}

{{/* As in the launcher, a quarter of the memory limit, from 64 MiB to 2 GiB. */}}
{{- define "quorate.heap" -}}
{{- $limit := include "quorate.memoryLimit" . | int64 | default 2048 -}}
{{- .Values.heap | default (printf "%dm" (div $limit 4 | min 2048 | max 64)) -}}
{{- end -}}

{{/*
In bytes: the largest that docs/operate/sizing.md allows for the volume. An upgrade never lowers it
by itself, which could stop all writes. So it is at least the running quota, or, where there may be
data but that quota is unknown, the 4 GiB that chart 0.1.0 gave every volume.
*/}}
{{- define "quorate.quota" -}}
{{- $volume := include "quorate.mebibytes" .Values.persistence.size | int64 -}}
{{- $quota := div (sub $volume 480) 4 | max (div $volume 8) -}}
{{- if ge $quota 1024 }}{{ $quota = mul (div $quota 256) 256 }}{{ end -}}
{{- $name := include "quorate.name" . -}}
{{- /* While its volumes grow, the pods run without a StatefulSet. */ -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | default (lookup "v1" "Pod" .Release.Namespace (print $name "-0")) -}}
{{- $present := dig "spec" "" $running | toJson | regexFind "quota-backend-bytes=[0-9]+" | trimPrefix "quota-backend-bytes=" -}}
{{- $mayHaveData := or (not (include "quorate.hasCluster" .)) (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) -}}
{{- if or (ge $volume 8672) (and $mayHaveData (not $present)) }}{{ $quota = max $quota 4096 }}{{ end -}}
{{- .Values.quotaBackendBytes | default (mul $quota 1048576 | max $present) | int64 -}}
{{- end -}}

{{/* A line for each size that cannot work. */}}
{{- define "quorate.warnings" -}}
{{- $limit := include "quorate.memoryLimit" . | int64 }}
{{- $heap := include "quorate.heap" . }}
{{- $heapMebibytes := mul (regexFind "^[0-9]+" $heap) (regexMatch "[gG]" $heap | ternary 1024 1) }}
{{- if and $limit (gt (add $heapMebibytes 64) $limit) }}
WARNING: a heap of {{ $heap }} does not fit into resources.limits.memory, {{ $limit }} MiB; provide four times the heap
{{- end }}
{{- /* The store takes twice the quota. The log and the reserve shrink on a small volume. */}}
{{- $volume := include "quorate.mebibytes" .Values.persistence.size | int64 }}
{{- $quota := div (include "quorate.quota" .) 1048576 }}
{{- if gt (add (mul 2 $quota) (div $volume 2 | min 480)) $volume }}
WARNING: a quota of {{ $quota }} MiB does not fit into persistence.size, {{ $volume }} MiB; provide four times the quota plus 480 MiB, or set a smaller quotaBackendBytes
{{- end }}
{{- end -}}

{{/* Empty in "helm template" and Argo CD, where lookup finds nothing, not even an empty list. */}}
{{- define "quorate.hasCluster" -}}
{{- if lookup "v1" "ServiceAccount" .Release.Namespace "" }}true{{ end -}}
{{- end -}}

{{/* Empty if random secrets are left to the job in secrets.yaml. */}}
{{- define "quorate.rendersSecrets" -}}
{{- if or .Values.renderOnce (include "quorate.hasCluster" .) }}true{{ end -}}
{{- end -}}

{{/*
The certificates of each CA, in JSON. There are two CAs, so that no client can connect as a member.
The wildcard fits any number of pods.
*/}}
{{- define "quorate.authorities" -}}
{{- $name := include "quorate.name" . }}
{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $pods := printf "*.%s-peers.%s.svc" $name .Release.Namespace }}
{{- $domain := print "." .Values.clusterDomain }}
{{- $client := dict "id" "client" "cn" "quorate" "usages" (list "server auth") "ips" (list "127.0.0.1") "names" (list "localhost" $name $service (print $service $domain) $pods (print $pods $domain)) }}
{{- $extra := include "quorate.extraHosts" . | fromJson }}
{{- $_ := set $client "names" (concat $client.names $extra.names) }}
{{- $_ = set $client "ips" (concat $client.ips $extra.ips) }}
{{- $user := dict "id" "user" "cn" "quorate-user" "usages" (list "client auth") "ips" list "names" list }}
{{- $peer := dict "id" "peer" "cn" "quorate-peer" "usages" (list "server auth" "client auth") "ips" list "names" (list $pods) }}
{{- dict "client" (list $client $user) "peer" (list $peer) | toJson -}}
{{- end -}}

{{/* The names and addresses under which clients outside the cluster reach the service, in JSON. */}}
{{- define "quorate.extraHosts" -}}
{{- $service := .Values.service | default dict -}}
{{- $ips := concat (.Values.tls.extraIpAddresses | default list) ($service.externalIPs | default list) (list $service.loadBalancerIP) -}}
{{- dict "names" (.Values.tls.extraDnsNames | default list) "ips" (compact $ips | uniq) | toJson -}}
{{- end -}}

{{- define "quorate.scheme" -}}
{{- eq .Values.tls.mode "none" | ternary "http" "https" -}}
{{- end -}}

{{/* Takes the context, and "client", "peer" or "user". */}}
{{- define "quorate.tlsSecret" -}}
{{- $ := first . -}}
{{- get $.Values.tls (print (last .) "Secret") | default (print (include "quorate.name" $) "-" (last .) "-tls") -}}
{{- end -}}

{{/*
Takes the same. With an existing issuer, ca.crt is the CA of the other side: members trust only the
chart's client CA, and clients trust the issuer.
*/}}
{{- define "quorate.tlsVolume" -}}
{{- $ := first . -}}
- name: {{ last . }}-tls
{{- if and $.Values.tls.issuerRef (ne (last .) "peer") }}
  projected:
    defaultMode: 0440
    sources:
      - secret:
          name: {{ include "quorate.tlsSecret" . | quote }}
          items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]
      - secret:
          {{- if eq (last .) "client" }}
          name: {{ print (include "quorate.name" $) "-client-ca" | quote }}
          items: [{key: tls.crt, path: ca.crt}]
          {{- else }}
          name: {{ include "quorate.tlsSecret" (list $ "client") | quote }}
          items: [{key: ca.crt, path: ca.crt}]
          {{- end }}
{{- else }}
  secret:
    secretName: {{ include "quorate.tlsSecret" . | quote }}
    defaultMode: 0440
{{- end }}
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

{{/*
In JSON. OpenShift assigns the ids from the range of the namespace, and refuses others, so the
defaults are omitted there. Members that it has admitted with them keep them, since they own files.
*/}}
{{- define "quorate.podSecurityContext" -}}
{{- $context := .Values.podSecurityContext | default dict -}}
{{- $mode := (((.Values.global).compatibility).openshift).adaptSecurityContext | default "auto" -}}
{{- if or (eq $mode "force") (and (eq $mode "auto") (.Capabilities.APIVersions.Has "security.openshift.io/v1")) -}}
{{- $admitted := dict -}}
{{- if eq $mode "auto" -}}
{{- $name := include "quorate.name" . -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- if or (dig "status" "replicas" 0 .) (not .spec.replicas) }}{{ $admitted = .spec.template }}{{ end -}}
{{- else -}}
{{- /* While its volumes grow, the pods run without a StatefulSet. */ -}}
{{- $admitted = lookup "v1" "Pod" .Release.Namespace (print $name "-0") -}}
{{- end -}}
{{- end -}}
{{- range $id := list "runAsUser" "runAsGroup" "fsGroup" -}}
{{- if and (eq (get $context $id | int64) 65532) (ne (dig "spec" "securityContext" $id 0 $admitted | int64) 65532) -}}
{{- $context = omit $context $id -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toJson $context -}}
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

{{/*
The entries of a container's env. Takes the chart's variables in YAML, and the user's, which replace
those of the same name, since server-side apply refuses duplicates.
*/}}
{{- define "quorate.env" -}}
{{- $names := list }}
{{- range last . }}{{ $names = append $names .name }}{{ end }}
{{- range first . | fromYamlArray }}
{{- if not (has .name $names) }}
- {{ toJson . }}
{{- end }}
{{- end }}
{{- range last . }}
{{- $variable := deepCopy . }}
{{- /* The API server takes only strings, and Helm would print a large number as 1e+06. */}}
{{- if not (or (kindIs "invalid" .value) (kindIs "string" .value)) }}
{{- $_ := set $variable "value" (toJson .value) }}
{{- end }}
- {{ toJson $variable }}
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

{{/*
A pod that runs a script with the flags that connect. Takes the context, a name, optionally more
variables, and the script.
*/}}
{{- define "quorate.script" -}}
{{- $ := first . -}}
{{- $tls := ne $.Values.tls.mode "none" -}}
restartPolicy: Never
automountServiceAccountToken: false
{{ include "quorate.pod" $ }}
securityContext: {{ include "quorate.podSecurityContext" $ }}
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
      {{- if eq (len .) 4 }}
      {{- index . 2 | trim | nindent 6 }}
      {{- end }}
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
uninstall touches. Without one, a rendering with renderOnce has new contents,
which the API server has to refuse.
*/}}
{{- define "quorate.secretOnce" -}}
{{- $ := first . -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ last . | quote }}
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{ merge (include "quorate.selector" $ | fromYaml) ($.Values.commonLabels | default dict) | toJson }}
  annotations:
    {{- include "quorate.annotations" (list $) | nindent 4 }}
    helm.sh/resource-policy: keep
{{- if eq (last .) (include "quorate.tlsSecret" (list $ "client")) }}
    quorate/extra-hosts: {{ include "quorate.extraHosts" $ | quote }}
{{- end }}
{{- if include "quorate.hasCluster" $ }}
    helm.sh/hook: pre-install,pre-upgrade
{{- else }}
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
immutable: true
{{- end }}
{{- end -}}
