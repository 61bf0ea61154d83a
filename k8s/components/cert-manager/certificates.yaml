# Two CAs, so that no client can connect as a member.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: quorate-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-client-ca
spec:
  isCA: true
  commonName: quorate-client-ca
  secretName: quorate-client-ca
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    # With a new key, certificates that are not renewed yet would no longer verify.
    rotationPolicy: Never
  issuerRef:
    name: quorate-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: quorate-client
spec:
  ca:
    secretName: quorate-client-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-client-tls
spec:
  commonName: quorate
  secretName: quorate-client-tls
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: [digital signature, server auth]
  dnsNames:
    - localhost
    - quorate
    - quorate.quorate.svc
    - quorate.quorate.svc.cluster.local
    - "*.quorate-peers.quorate.svc"
    - "*.quorate-peers.quorate.svc.cluster.local"
  ipAddresses: [127.0.0.1]
  issuerRef:
    name: quorate-client
---
# For clients, such as kube-apiserver and etcdctl.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-user-tls
spec:
  commonName: quorate-user
  secretName: quorate-user-tls
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: [digital signature, client auth]
  issuerRef:
    name: quorate-client
---
# For the backup job, whose user needs the root role.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-backup-tls
spec:
  commonName: quorate-backup
  secretName: quorate-backup-tls
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: [digital signature, client auth]
  issuerRef:
    name: quorate-client
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-peer-ca
spec:
  isCA: true
  commonName: quorate-peer-ca
  secretName: quorate-peer-ca
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    # With a new key, certificates that are not renewed yet would no longer verify.
    rotationPolicy: Never
  issuerRef:
    name: quorate-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: quorate-peer
spec:
  ca:
    secretName: quorate-peer-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: quorate-peer-tls
spec:
  commonName: quorate-peer
  secretName: quorate-peer-tls
  secretTemplate:
    labels:
      app.kubernetes.io/name: quorate
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - "*.quorate-peers.quorate.svc"
  issuerRef:
    name: quorate-peer
