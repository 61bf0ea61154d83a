{{- $selector := include "quorate.selector" . | fromYaml | toJson -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "-peers" (dict "app.kubernetes.io/component" "peers")) | nindent 2 }}
spec:
  clusterIP: None
  selector: {{ $selector }}
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
    - {name: fleet, port: 2381, targetPort: fleet}
    - {name: metrics, port: 2382, targetPort: metrics}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "" (dict "app.kubernetes.io/component" "client")) | nindent 2 }}
spec:
  selector: {{ $selector }}
  ports:
    - {name: client, port: 2379, targetPort: client}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorate.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ $selector }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 2379
    - from:
        - podSelector:
            matchLabels: {{ $selector }}
      ports:
        - port: 2380
        - port: 2381
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ .Values.networkPolicy.metricsNamespace | quote }}
      ports:
        - port: 2382
{{- end }}
