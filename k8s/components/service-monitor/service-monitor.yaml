apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: quorate
  labels:
    app.kubernetes.io/name: quorate
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: peers
  endpoints:
    - port: metrics
      interval: 15s
      # etcd's alert rules and dashboards select jobs whose name contains etcd.
      relabelings:
        - action: replace
          targetLabel: job
          replacement: quorate-etcd
