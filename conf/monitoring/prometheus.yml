# A sample configuration of Prometheus; see docs/operate/monitoring.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cluster, with all of its members. Its name must begin with quorate-etcd.
  - job_name: quorate-etcd
    static_configs:
      # The client URLs, or those of --listen-metrics-urls.
      - targets: [10.0.0.1:2379, 10.0.0.2:2379, 10.0.0.3:2379]
    # For members with TLS:
    # scheme: https
    # tls_config:
    #   ca_file: ca.crt
    #   cert_file: prometheus.crt
    #   key_file: prometheus.key
