apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorate-backup
spec:
  # kube-apiserver compacts revisions that are older than five minutes. If a backup comes later, it
  # is a new base, with the whole store.
  schedule: "*/4 * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 200
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 0
      # A run that has saved its backup, but cannot delete old ones. The alerts tell it by its reason.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {operator: In, values: [7]}
      # A backup fails by itself when it stops making progress. This only ends a pod that cannot
      # start, which would block all later ones. Allow an hour, plus half an hour for each GiB of
      # the quota.
      activeDeadlineSeconds: 10800
      template:
        metadata:
          labels:
            # Not that of the members, which services select.
            app.kubernetes.io/name: quorate-backup
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # Service variables would start with QUORATE_, like those of the launcher.
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: quorate
              args:
                - utl
                - backup
                - --target=$(TARGET)
                - --s3-endpoint=$(ENDPOINT)
                - --s3-credentials-file=/etc/quorate/backup/credentials
                - --encryption-key-file=/etc/quorate/backup/key
                - --keep=7
                - --endpoints=https://quorate:2379
                - --cacert=/etc/quorate/backup-tls/ca.crt
                - --cert=/etc/quorate/backup-tls/tls.crt
                - --key=/etc/quorate/backup-tls/tls.key
              env:
                - name: TARGET
                  valueFrom:
                    secretKeyRef:
                      name: quorate-backup
                      key: target
                - name: ENDPOINT
                  valueFrom:
                    secretKeyRef:
                      name: quorate-backup
                      key: endpoint
                - name: AWS_REGION
                  valueFrom:
                    secretKeyRef:
                      name: quorate-backup
                      key: region
                      optional: true
              resources:
                requests:
                  cpu: 100m
                  memory: 512Mi
                limits:
                  memory: 1Gi
              securityContext:
                allowPrivilegeEscalation: false
                privileged: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: tmp
                  mountPath: /tmp
                - name: backup
                  mountPath: /etc/quorate/backup
                  readOnly: true
                - name: backup-tls
                  mountPath: /etc/quorate/backup-tls
                  readOnly: true
          volumes:
            # Holds a copy of the store while a base is made, and the changes meanwhile. The job
            # checks the free space itself.
            - name: tmp
              emptyDir: {}
            - name: backup
              secret:
                secretName: quorate-backup
                defaultMode: 0440
            - name: backup-tls
              secret:
                secretName: quorate-backup-tls
                defaultMode: 0440
