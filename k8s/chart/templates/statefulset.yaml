{{- /* k8s/base/statefulset.yaml gives the reasons for these settings. */ -}}
{{- $name := include "quorate.name" . -}}
{{- $scheme := include "quorate.scheme" . -}}
{{- $tls := ne .Values.tls.mode "none" -}}
{{- $selector := include "quorate.selector" . | fromYaml -}}
{{- $global := .Values.global | default dict -}}
{{- $retention := .Values.autoCompactionRetention -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "quorate.metadata" (list . "") | nindent 2 }}
  annotations:
    quorate/origin: {{ include "quorate.origin" . | quote }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ .Values.replicaCount }}
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  selector:
    matchLabels: {{ toJson $selector }}
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  volumeClaimTemplates:
    - metadata:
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
  {{- /* Nothing below depends on replicaCount, so that scaling restarts no member. */}}
  template:
    metadata:
      labels: {{ merge (dict "app.kubernetes.io/instance" .Release.Name) $selector (.Values.podLabels | default dict) | toJson }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      serviceAccountName: {{ quote $name }}
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 60
      {{- include "quorate.pod" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      topologySpreadConstraints:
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
      securityContext: {{ merge (dict "fsGroupChangePolicy" "OnRootMismatch") (.Values.podSecurityContext | default dict) | toJson }}
      containers:
        - name: quorate
          {{- include "quorate.container" . | nindent 10 }}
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
            - --quota-backend-bytes={{ int64 .Values.quotaBackendBytes }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_HOST
              value: $(POD_NAME).{{ $name }}-peers.$(POD_NAMESPACE).svc
            - name: QUORATE_HEAP
              value: {{ .Values.heap }}
            {{- if not (toJson .Values.extraEnvVars | contains "\"QUORATE_JAVA_OPTS\"") }}
            - name: QUORATE_JAVA_OPTS
              value: -XX:-CreateCoredumpOnCrash
            {{- end }}
            {{- with .Values.extraEnvVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorate}
            - {name: tmp, mountPath: /tmp}
            {{- if $tls }}
            - {name: client-tls, mountPath: /etc/quorate/client-tls, readOnly: true}
            - {name: peer-tls, mountPath: /etc/quorate/peer-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        {{- if $tls }}
        {{- include "quorate.tlsVolume" (list . "client") | nindent 8 }}
        {{- include "quorate.tlsVolume" (list . "peer") | nindent 8 }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorate.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ toJson $selector }}
