# Values for k8s/chart. Give the scheduler's pods the password in the secret
# quorate-scheduler-password as QUORATE_PASSWORD, and mount the secret quorate-user-tls at
# /etc/quorate/user-tls. Their endpoint is https://quorate:2379.
auth:
  rbac:
    create: true
  users:
    - name: scheduler
      permissions:
        - {prefix: scheduler/, access: readwrite}
