{{- /* k8s/components/backup gives the reasons for these settings. */ -}}
{{- $name := include "quorate.name" . }}
{{- $tls := ne .Values.tls.mode "none" }}
{{- $backup := .Values.backup }}
{{- $secret := $backup.existingSecret | default (print $name "-backup") | quote }}
{{- $recovery := .Values.disasterRecovery }}
{{- $cronjob := $recovery.enabled | ternary $recovery.cronjob dict }}
{{- $pvc := $recovery.pvc }}
{{- $claim := $pvc.existingClaim | default (print $name "-backup") }}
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
{{- if and $recovery.enabled (ne (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim | dig "status" "phase" "") "Bound") }}
---
{{- $pod := include "quorate.bindPod" (list . $claim) }}
# Most storage classes bind a claim only for a pod. Helm, Flux and Argo CD wait for the claim before
# they run any hook, so this job cannot be one. It takes no backup: that of a new, empty cluster
# would become the latest on a claim that was kept.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A job can neither change nor run again, so it needs another name for both. */}}
  {{- include "quorate.metadata" (list . (print "-bind-" (print $pod .Release.Revision | sha256sum | trunc 8))) | nindent 2 }}
spec:
  template:
    {{- nindent 4 $pod }}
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
      # A run that has saved its backup, but cannot delete old ones. The alerts tell it by its reason.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {operator: In, values: [7]}
      {{- /* An hour, plus half an hour for each GiB of the quota. */}}
      {{- $deadline := divf (include "quorate.quota" .) 1073741824 | ceil | int64 | mul 1800 | add 3600 }}
      activeDeadlineSeconds: {{ $backup.activeDeadlineSeconds | default $deadline | int64 }}
      template:
        metadata:
          labels: {{ include "quorate.jobLabels" (list . "backup") }}
          {{- with $backup.podAnnotations }}
          annotations: {{ toJson . }}
          {{- end }}
        spec:
          restartPolicy: Never
          {{- with $backup.priorityClassName }}
          priorityClassName: {{ quote . }}
          {{- end }}
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          {{- include "quorate.pod" . | nindent 10 }}
          securityContext: {{ include "quorate.podSecurityContext" . }}
          containers:
            - name: backup
              {{- include "quorate.container" . | nindent 14 }}
              args:
                - utl
                - backup
                {{- $flags := regexReplaceAll "=.*" (join "\n" $backup.extraArgs) "" | splitList "\n" }}
                {{- range include "quorate.backupFlags" . | fromYamlArray }}
                {{- if not (has (splitList "=" . | first) $flags) }}
                - {{ quote . }}
                {{- end }}
                {{- end }}
                {{- range $backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
              {{- with include "quorate.env" (list (include "quorate.backupVariables" .) $backup.extraEnvVars) }}
              env:
                {{- trim . | nindent 16 }}
              {{- end }}
              resources: {{ $backup.resources | toJson }}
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
                {{- range $backup.extraVolumeMounts }}
                - {{ toJson . }}
                {{- end }}
          volumes:
            - name: tmp
              emptyDir: {}
            {{- if $recovery.enabled }}
            - name: snapshots
              persistentVolumeClaim:
                claimName: {{ quote $claim }}
            {{- else }}
            - name: backup
              secret:
                secretName: {{ $secret }}
                defaultMode: 0440
            {{- end }}
            {{- if $tls }}
            {{- include "quorate.tlsVolume" (list . "user") | nindent 12 }}
            {{- end }}
            {{- range $backup.extraVolumes }}
            - {{ toJson . }}
            {{- end }}
{{- end }}

{{- define "quorate.backupFlags" -}}
{{- $backup := .Values.backup }}
{{- $recovery := .Values.disasterRecovery }}
{{- if $recovery.enabled }}
- --target=/snapshots
{{- else }}
- --target=$(TARGET)
{{ include "quorate.bucketFlags" . }}
{{- end }}
- --keep={{ and $recovery.enabled $recovery.cronjob.snapshotHistoryLimit | default $backup.keep | int64 }}
{{- /* The number 0 is a setting. */}}
{{- with list $backup.keepFor | join "" }}
- --keep-for={{ . }}
{{- end }}
{{- with $backup.baseEvery }}
- --base-every={{ . }}
{{- end }}
{{ include "quorate.connect" . }}
{{- end }}

{{- define "quorate.bucketFlags" -}}
- --s3-endpoint=$(ENDPOINT)
{{- if .Values.backup.serviceAccountName }}
{{- /* For EKS Pod Identity. A web identity takes precedence. */}}
- --s3-metadata-service
{{- else }}
- --s3-credentials-file=/etc/quorate/backup/credentials
{{- end }}
- --encryption-key-file=/etc/quorate/backup/key
{{- end }}

{{- define "quorate.backupVariables" -}}
{{- $backup := .Values.backup }}
{{- $secret := $backup.existingSecret | default (print (include "quorate.name" .) "-backup") | quote }}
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
{{- if $backup.serviceAccountName }}
{{- /* An account without an identity must not get the role of the node. */}}
- name: AWS_EC2_METADATA_DISABLED
  value: "true"
{{- end }}
{{- end }}
{{- if .Values.auth.rbac.create }}
{{ include "quorate.login" . }}
{{- end }}
{{- end }}

{{- /*
Takes the context and the claim. No container mounts the volume, so the pod does not wait for it
while another node has it attached.
*/}}
{{- define "quorate.bindPod" -}}
{{- $ := first . -}}
metadata:
  labels: {{ include "quorate.jobLabels" (list $ "bind") }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "quorate.pod" $ | nindent 2 }}
  securityContext: {{ include "quorate.podSecurityContext" $ }}
  containers:
    - name: bind
      {{- include "quorate.container" $ | nindent 6 }}
      command: ["true"]
      resources:
        requests: {cpu: 100m, memory: 128Mi}
        limits: {memory: 512Mi}
  volumes:
    - name: snapshots
      persistentVolumeClaim:
        claimName: {{ last . | quote }}
{{- end }}
