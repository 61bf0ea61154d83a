{{- /* k8s/components/backup gives the reasons for these settings. */ -}}
{{- $name := include "quorate.name" . }}
{{- $tls := ne .Values.tls.mode "none" }}
{{- $backup := .Values.backup }}
{{- $secret := $backup.existingSecret | default (print $name "-backup") | quote }}
{{- $recovery := .Values.disasterRecovery | default dict }}
{{- $cronjob := $recovery.enabled | default false | ternary ($recovery.cronjob | default dict) dict }}
{{- $pvc := $recovery.pvc | default dict }}
{{- if and $recovery.enabled (not $pvc.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- /* Not the label of the members' volumes, by which they are deleted. */}}
  name: {{ $name }}-backup
  namespace: {{ .Release.Namespace | quote }}
  labels: {{ include "quorate.jobLabels" (list . "backup") }}
  annotations:
    {{- include "quorate.annotations" (list .) | nindent 4 }}
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec:
  accessModes: {{ $pvc.accessModes | default (list "ReadWriteOnce") | toJson }}
  {{- with $pvc.storageClassName }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ $pvc.size | default .Values.persistence.size }}
{{- end }}
{{- if or $backup.enabled $recovery.enabled }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "quorate.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ $cronjob.schedule | default $backup.schedule | quote }}
  {{- if not .Values.replicaCount }}
  suspend: true
  {{- end }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels: {{ include "quorate.jobLabels" (list . "backup") }}
        spec:
          restartPolicy: Never
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          {{- include "quorate.pod" . | nindent 10 }}
          securityContext: {{ toJson .Values.podSecurityContext }}
          containers:
            - name: backup
              {{- include "quorate.container" . | nindent 14 }}
              args:
                - utl
                - backup
                {{- if $recovery.enabled }}
                - --target=/snapshots
                {{- else }}
                - --target=$(TARGET)
                - --s3-endpoint=$(ENDPOINT)
                {{- if not $backup.serviceAccountName }}
                - --s3-credentials-file=/etc/quorate/backup/credentials
                {{- end }}
                - --encryption-key-file=/etc/quorate/backup/key
                {{- end }}
                - --keep={{ $cronjob.snapshotHistoryLimit | default $backup.keep | int64 }}
                {{- /* The number 0 is a setting; the values of earlier releases have none. */}}
                {{- with list $backup.keepFor | join "" }}
                - --keep-for={{ . }}
                {{- end }}
                {{- with $backup.baseEvery }}
                - --base-every={{ . }}
                {{- end }}
                {{- include "quorate.connect" . | nindent 16 }}
              {{- if or $backup.enabled .Values.auth.rbac.create }}
              env:
              {{- end }}
                {{- if $backup.enabled }}
                - name: TARGET
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: target}
                - name: ENDPOINT
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: endpoint}
                - name: AWS_REGION
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: region, optional: true}
                {{- end }}
                {{- if .Values.auth.rbac.create }}
                {{- include "quorate.login" . | nindent 16 }}
                {{- end }}
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 1Gi}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                {{- if $recovery.enabled }}
                - {name: snapshots, mountPath: /snapshots}
                {{- else }}
                - {name: backup, mountPath: /etc/quorate/backup, readOnly: true}
                {{- end }}
                {{- if $tls }}
                - {name: user-tls, mountPath: /etc/quorate/user-tls, readOnly: true}
                {{- end }}
          volumes:
            - name: tmp
              emptyDir:
                {{- /* Twice the quota, plus one GiB. */}}
                sizeLimit: {{ divf (include "quorate.quota" .) 536870912 | ceil | int64 | add1 }}Gi
            {{- if $recovery.enabled }}
            - name: snapshots
              persistentVolumeClaim:
                claimName: {{ $pvc.existingClaim | default (print $name "-backup") | quote }}
            {{- else }}
            - name: backup
              secret:
                secretName: {{ $secret }}
                defaultMode: 0440
            {{- end }}
            {{- if $tls }}
            {{- include "quorate.tlsVolume" (list . "user") | nindent 12 }}
            {{- end }}
{{- end }}
