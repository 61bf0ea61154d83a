# Backs up the cluster to a bucket, as docs/operate/backup.md describes. Needs the secrets
# "quorate-backup" and "quorate-backup-tls".
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - cron-job.yaml
images:
  - name: quorate
    newTag: 0.8.0-SNAPSHOT
