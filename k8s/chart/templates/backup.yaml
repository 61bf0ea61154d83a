{{- /* k8s/components/backup gives the reasons for these settings. */ -}}
{{- $name := include "quorate.name" . }}
{{- $tls := ne .Values.tls.mode "none" }}
{{- $backup := .Values.backup }}
{{- $secret := $backup.existingSecret | default (print $name "-backup") | quote }}
{{- if $backup.enabled -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "quorate.metadata" (list . "-backup") | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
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
          labels:
            app.kubernetes.io/name: {{ $name }}-backup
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
                - --target=$(TARGET)
                - --s3-endpoint=$(ENDPOINT)
                {{- if not $backup.serviceAccountName }}
                - --s3-credentials-file=/etc/quorate/backup/credentials
                {{- end }}
                - --encryption-key-file=/etc/quorate/backup/key
                - --keep={{ int64 $backup.keep }}
                {{- include "quorate.connect" . | nindent 16 }}
              env:
                - name: TARGET
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: target}
                - name: ENDPOINT
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: endpoint}
                - name: AWS_REGION
                  valueFrom:
                    secretKeyRef: {name: {{ $secret }}, key: region, optional: true}
                {{- if .Values.auth.rbac.create }}
                {{- include "quorate.login" . | nindent 16 }}
                {{- end }}
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 1Gi}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: backup, mountPath: /etc/quorate/backup, readOnly: true}
                {{- if $tls }}
                - {name: user-tls, mountPath: /etc/quorate/user-tls, readOnly: true}
                {{- end }}
          volumes:
            - name: tmp
              emptyDir:
                {{- /* Twice the quota, plus one GiB. */}}
                sizeLimit: {{ div (mul 2 .Values.quotaBackendBytes) 1073741824 | add1 }}Gi
            - name: backup
              secret:
                secretName: {{ $secret }}
                defaultMode: 0440
            {{- if $tls }}
            {{- include "quorate.tlsVolume" (list . "user") | nindent 12 }}
            {{- end }}
{{- end }}
