apiVersion: v2
name: quorate
description: A replicated key-value store with the API of etcd v3
type: application
version: 0.8.0-SNAPSHOT
appVersion: 0.8.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [etcd, key-value, raft]
