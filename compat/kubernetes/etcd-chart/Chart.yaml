apiVersion: v2
name: etcd
description: For ../bitnami. Three members with the names, user, layout and hook of Bitnami's chart.
version: 10.0.0
