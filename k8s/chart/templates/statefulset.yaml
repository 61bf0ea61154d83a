{{- /* k8s/base/statefulset.yaml gives the reasons for these settings. */ -}}
{{- $name := include "quorate.name" . -}}
{{- $tls := ne .Values.tls.mode "none" -}}
{{- $selector := include "quorate.selector" . | fromYaml -}}
{{- $global := .Values.global | default dict -}}
{{- $pdb := .Values.pdb | default dict -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "quorate.identity" (list . "") | nindent 2 }}
  annotations:
    {{- include "quorate.annotations" (list .) | nindent 4 }}
    quorate/origin: {{ include "quorate.origin" . | quote }}
    quorate/template: {{ include "quorate.member" . | sha256sum | quote }}
    {{- /* "helm template" and Argo CD show no notes. */}}
    {{- with include "quorate.warnings" . }}
    quorate/warnings: {{ trim . | quote }}
    {{- end }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicaCount }}
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ (.Values.updateStrategy).type | default "RollingUpdate" }}
  minReadySeconds: 10
  selector:
    matchLabels: {{ toJson $selector }}
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  volumeClaimTemplates:
    # The API server adds apiVersion and kind, and Argo CD would report that as a difference.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        {{- if not $tls }}
        # For checks.yaml. Since this template is immutable, the API server refuses a change too.
        annotations:
          quorate/scheme: http
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with coalesce .Values.persistence.storageClass $global.defaultStorageClass $global.storageClass }}
        storageClassName: {{ eq . "-" | ternary "" . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  template:
    {{- include "quorate.member" . | nindent 4 }}
{{- if dig "create" true $pdb }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorate.metadata" (list . "") | nindent 2 }}
spec:
  {{- if $pdb.minAvailable }}
  minAvailable: {{ $pdb.minAvailable }}
  {{- else }}
  maxUnavailable: {{ dig "maxUnavailable" "" $pdb | toString | default 1 }}
  {{- end }}
  selector:
    matchLabels: {{ toJson $selector }}
{{- end }}
