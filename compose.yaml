# Three members for a laptop, without TLS or a password; see docs/operate/deployment.md#compose.
#
#   docker build -t quorate:0.8.0-SNAPSHOT .
#   docker compose up --wait
name: quorate

x-member: &member
  image: quorate:0.8.0-SNAPSHOT
  # No image is published.
  pull_policy: never
  restart: unless-stopped
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2379/readyz"]
    interval: 5s
    start_period: 60s
  environment:
    ETCD_DATA_DIR: /var/lib/quorate/data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: m1=http://m1:2380,m2=http://m2:2380,m3=http://m3:2380
    ETCD_AUTO_COMPACTION_RETENTION: 1h

services:
  m1:
    <<: *member
    command:
      - serve
      - --name=m1
      - --initial-advertise-peer-urls=http://m1:2380
      - --advertise-client-urls=http://127.0.0.1:12379
    ports: ["127.0.0.1:12379:2379"]
    volumes: ["m1:/var/lib/quorate"]
  m2:
    <<: *member
    command:
      - serve
      - --name=m2
      - --initial-advertise-peer-urls=http://m2:2380
      - --advertise-client-urls=http://127.0.0.1:22379
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["m2:/var/lib/quorate"]
  m3:
    <<: *member
    command:
      - serve
      - --name=m3
      - --initial-advertise-peer-urls=http://m3:2380
      - --advertise-client-urls=http://127.0.0.1:32379
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["m3:/var/lib/quorate"]

volumes:
  m1:
  m2:
  m3:
