sed -i -e 's/--feature-gates=InitialCorruptCheck=/--experimental-initial-corrupt-check=/' \
  -e 's/--watch-progress-notify/--experimental-watch-progress-notify/' /etc/kubernetes/etcd.yaml
