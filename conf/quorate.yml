# A sample configuration of a member: quorate serve --config-file conf/quorate.yml. Its keys are the
# flags that "quorate serve --help" explains; with a file, flags and ETCD_* variables are ignored.
# The Debian service reads /etc/quorate/quorate.yml; "systemctl restart quorate" applies changes.

# Unique in the cluster.
name: default

# The Debian service may write only to /var/lib/quorate. "systemctl edit quorate" allows more:
#   [Service]
#   ReadWritePaths=/srv/quorate
data-dir: /var/lib/quorate/data

# To serve other machines, replace localhost with an address of this one, and set the TLS files.
listen-client-urls: http://localhost:2379
advertise-client-urls: http://localhost:2379
# client-transport-security:
#   cert-file: /etc/quorate/server.crt
#   key-file: /etc/quorate/server.key
#   trusted-ca-file: /etc/quorate/ca.crt
#   client-cert-auth: true

# To form a cluster, list its members before the first start, and set the TLS files.
listen-peer-urls: http://localhost:2380
initial-advertise-peer-urls: http://localhost:2380
initial-cluster: default=http://localhost:2380
# peer-transport-security:
#   cert-file: /etc/quorate/peer.crt
#   key-file: /etc/quorate/peer.key
#   trusted-ca-file: /etc/quorate/ca.crt
#   client-cert-auth: true

# Without compaction, old revisions remain until the store reaches its quota and refuses writes.
# auto-compaction-mode: periodic
# auto-compaction-retention: "1h"
# quota-backend-bytes: 2147483648

# In milliseconds. Raise both where round trips between members are slow.
# heartbeat-interval: 100
# election-timeout: 1000

# Serves /metrics and /health on a port of their own.
# listen-metrics-urls: http://localhost:2382

# log-level: info
