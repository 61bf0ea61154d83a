{{/*
The pod of a member. k8s/base/statefulset.yaml gives the reasons for these settings. Nothing here
depends on replicaCount, so that scaling restarts no member.
*/}}
{{- define "quorate.member" -}}
{{- $name := include "quorate.name" . -}}
{{- $scheme := include "quorate.scheme" . -}}
{{- $tls := ne .Values.tls.mode "none" -}}
{{- $selector := include "quorate.selector" . | fromYaml -}}
{{- $retention := .Values.autoCompactionRetention -}}
{{- $start := .Values.startFromSnapshot -}}
metadata:
  labels: {{ merge (dict "app.kubernetes.io/instance" .Release.Name) $selector (.Values.podLabels | default dict) (.Values.commonLabels | default dict) | toJson }}
  {{- with .Values.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  serviceAccountName: {{ include "quorate.serviceAccount" . | quote }}
  automountServiceAccountToken: true
  terminationGracePeriodSeconds: 60
  {{- include "quorate.pod" . | nindent 2 }}
  {{- with .Values.affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  topologySpreadConstraints:
    {{- range .Values.topologySpreadConstraints }}
    - {{ merge (deepCopy .) (hasKey . "labelSelector" | ternary dict (dict "labelSelector" (dict "matchLabels" $selector))) | toJson }}
    {{- else }}
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      whenUnsatisfiable: DoNotSchedule
      nodeTaintsPolicy: Honor
      labelSelector:
        matchLabels: {{ toJson $selector }}
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {{ toJson $selector }}
    {{- end }}
  securityContext: {{ merge (dict "fsGroupChangePolicy" "OnRootMismatch") (include "quorate.podSecurityContext" . | fromJson) | toJson }}
  {{- if or $start.enabled .Values.initContainers }}
  initContainers:
    {{- range .Values.initContainers }}
    - {{ toJson . }}
    {{- end }}
    {{- if $start.enabled }}
    - name: restore
      {{- include "quorate.container" . | nindent 6 }}
      command:
        - sh
        - -c
        - |
          {{- .Files.Get "files/restore.sh" | trim | nindent 10 }}
        - restore
      args:
        - $(POD_NAME)
        - {{ $scheme }}://$(POD_NAME).{{ $name }}-peers.{{ .Release.Namespace }}.svc:2380
        - /var/lib/quorate/data
        {{- $flags := $start.extraFlags | default list }}
        {{- with $start.time }}{{ $flags = append $flags (print "--time=" .) }}{{ end }}
        {{- if $start.existingClaim }}
        - /snapshots
        - {{ print "/snapshots/" ($start.snapshotFilename | default "") | quote }}
        {{- else }}
        - /tmp
        - $(TARGET)
        {{- $flags = concat (include "quorate.bucketFlags" . | fromYamlArray) $flags }}
        {{- end }}
        - {{ join " " $flags | quote }}
        {{- include "quorate.connect" . | nindent 8 }}
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        {{- if not $start.existingClaim }}
        {{- include "quorate.env" (list (include "quorate.backupVariables" .) .Values.backup.extraEnvVars) | trim | nindent 8 }}
        {{- else if .Values.auth.rbac.create }}
        {{- include "quorate.login" . | nindent 8 }}
        {{- end }}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/quorate}
        - {name: tmp, mountPath: /tmp}
        {{- if $start.existingClaim }}
        - {name: snapshots, mountPath: /snapshots}
        {{- else }}
        - {name: backup, mountPath: /etc/quorate/backup, readOnly: true}
        {{- end }}
        {{- if $tls }}
        - {name: user-tls, mountPath: /etc/quorate/user-tls, readOnly: true}
        {{- end }}
        {{- range (include "quorate.restoreVolumes" . | fromJson).mounts }}
        - {{ toJson . }}
        {{- end }}
    {{- end }}
  {{- end }}
  containers:
    - name: quorate
      {{- include "quorate.container" . | nindent 6 }}
      workingDir: /var/lib/quorate
      args:
        - serve
        - --name=$(POD_NAME)
        - --data-dir=/var/lib/quorate/data
        - --stateful-set={{ $name }}
        - --initial-cluster-token={{ $name }}
        - --replace-lost-member
        - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
        - --advertise-client-urls={{ $scheme }}://$(POD_HOST):2379
        - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
        - --initial-advertise-peer-urls={{ $scheme }}://$(POD_HOST):2380
        - --fleet-port=2381
        - --listen-metrics-urls=http://0.0.0.0:2382
        {{- if $tls }}
        - --cert-file=/etc/quorate/client-tls/tls.crt
        - --key-file=/etc/quorate/client-tls/tls.key
        - --trusted-ca-file=/etc/quorate/client-tls/ca.crt
        - --client-cert-auth
        - --peer-cert-file=/etc/quorate/peer-tls/tls.crt
        - --peer-key-file=/etc/quorate/peer-tls/tls.key
        - --peer-trusted-ca-file=/etc/quorate/peer-tls/ca.crt
        - --peer-client-cert-auth
        {{- end }}
        - --auto-compaction-mode={{ .Values.autoCompactionMode }}
        {{- /* Helm would print a large number as 1e+06. */}}
        - --auto-compaction-retention={{ kindIs "string" $retention | ternary $retention (int64 $retention) }}
        - --quota-backend-bytes={{ include "quorate.quota" . }}
      env:
        {{- include "quorate.env" (list (include "quorate.memberVariables" .) .Values.extraEnvVars) | trim | nindent 8 }}
      ports:
        - {name: client, containerPort: 2379}
        - {name: peer, containerPort: 2380}
        - {name: fleet, containerPort: 2381}
        - {name: metrics, containerPort: 2382}
      startupProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 300
      livenessProbe:
        httpGet: {path: /livez, port: metrics}
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: metrics}
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 3
      resources: {{ toJson .Values.resources }}
      {{- /* Earlier versions drop the field, which Argo CD would report as a difference. */}}
      {{- if and (include "quorate.derivesHeap" .) (semverCompare ">=1.33.0-0" .Capabilities.KubeVersion.Version) }}
      resizePolicy:
        - {resourceName: memory, restartPolicy: RestartContainer}
      {{- end }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/quorate}
        - {name: tmp, mountPath: /tmp}
        {{- if $tls }}
        - {name: client-tls, mountPath: /etc/quorate/client-tls, readOnly: true}
        - {name: peer-tls, mountPath: /etc/quorate/peer-tls, readOnly: true}
        {{- end }}
        {{- range .Values.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
    {{- range .Values.sidecars }}
    - {{ toJson . }}
    {{- end }}
  volumes:
    - name: tmp
      emptyDir: {sizeLimit: 64Mi}
    {{- if $tls }}
    {{- include "quorate.tlsVolume" (list . "client") | nindent 4 }}
    {{- include "quorate.tlsVolume" (list . "peer") | nindent 4 }}
    {{- end }}
    {{- if $start.enabled }}
    {{- if $start.existingClaim }}
    - name: snapshots
      persistentVolumeClaim:
        claimName: {{ $start.existingClaim | quote }}
    {{- else }}
    - name: backup
      secret:
        secretName: {{ .Values.backup.existingSecret | default (print $name "-backup") | quote }}
        defaultMode: 0440
    {{- end }}
    {{- if $tls }}
    {{- include "quorate.tlsVolume" (list . "user") | nindent 4 }}
    {{- end }}
    {{- range (include "quorate.restoreVolumes" . | fromJson).volumes }}
    - {{ toJson . }}
    {{- end }}
    {{- end }}
    {{- range .Values.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end -}}

{{- /* The extra volumes of the backup job, under names that those of the members do not have. */}}
{{- define "quorate.restoreVolumes" -}}
{{- $volumes := list }}
{{- $mounts := list }}
{{- range $i, $volume := .Values.backup.extraVolumes }}
{{- $name := print "backup-extra-" $i }}
{{- $own := list }}
{{- range $.Values.backup.extraVolumeMounts }}
{{- $isTaken := and $.Values.startFromSnapshot.existingClaim (eq .mountPath "/snapshots") }}
{{- if and (eq .name $volume.name) (not $isTaken) }}
{{- $own = append $own (set (deepCopy .) "name" $name) }}
{{- end }}
{{- end }}
{{- if $own }}
{{- $volumes = append $volumes (set (deepCopy $volume) "name" $name) }}
{{- $mounts = concat $mounts $own }}
{{- end }}
{{- end }}
{{- dict "volumes" $volumes "mounts" $mounts | toJson }}
{{- end -}}

{{- define "quorate.memberVariables" -}}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: POD_NAMESPACE
  valueFrom:
    fieldRef:
      fieldPath: metadata.namespace
- name: POD_HOST
  value: $(POD_NAME).{{ include "quorate.name" . }}-peers.$(POD_NAMESPACE).svc
{{- if not (include "quorate.derivesHeap" .) }}
- name: QUORATE_HEAP
  value: {{ include "quorate.heap" . }}
{{- end }}
{{- if .Values.metrics.dashboard.enabled }}
{{- /* The dashboard shows latencies. */}}
- name: ETCD_METRICS
  value: extensive
{{- end }}
- name: QUORATE_JAVA_OPTS
  value: -XX:-CreateCoredumpOnCrash
{{- end -}}
