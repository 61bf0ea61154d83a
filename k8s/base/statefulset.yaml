apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
spec:
  serviceName: quorate-peers
  replicas: 3
  # Starts all pods together. One by one, pod 0 would wait for a majority and pod 1 for pod 0, so a
  # stopped cluster would never start again. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Membership changes are rejected until all members have been connected for five seconds.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
  # Scaled to zero, the volumes are all that is left of the cluster.
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  volumeClaimTemplates:
    # The API server adds apiVersion and kind, and Argo CD would report that as a difference.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # At least four times the quota, plus 480 MiB; see docs/operate/sizing.md#disk. The
            # size cannot be changed in an existing StatefulSet.
            storage: 16Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorate
    spec:
      serviceAccountName: quorate
      automountServiceAccountToken: true
      # Service variables would start with QUORATE_, like those of the launcher.
      enableServiceLinks: false
      # A leader transfers its leadership, and a surplus member leaves the cluster.
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # Ignores lost nodes, so that their members may share a node with others.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorate
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # "Always" would make the data directory, which is 0700, accessible to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: quorate
          image: quorate
          # On the volume, so that the next start of the member can read the report of a JVM crash.
          workingDir: /var/lib/quorate
          args:
            - serve
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/quorate/data
            - --stateful-set=quorate
            - --initial-cluster-token=quorate
            - --replace-lost-member
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_HOST):2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_HOST):2380
            - --fleet-port=2381
            - --listen-metrics-urls=http://0.0.0.0:2382
            - --cert-file=/etc/quorate/client-tls/tls.crt
            - --key-file=/etc/quorate/client-tls/tls.key
            - --trusted-ca-file=/etc/quorate/client-tls/ca.crt
            - --client-cert-auth
            - --peer-cert-file=/etc/quorate/peer-tls/tls.crt
            - --peer-key-file=/etc/quorate/peer-tls/tls.key
            - --peer-trusted-ca-file=/etc/quorate/peer-tls/ca.crt
            - --peer-client-cert-auth
            # For clients that do not compact. kube-apiserver compacts every five minutes.
            - --auto-compaction-mode=periodic
            - --auto-compaction-retention=1h
            - --quota-backend-bytes=4026531840
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_HOST
              value: $(POD_NAME).quorate-peers.$(POD_NAMESPACE).svc
            # A core dump would fill the volume. The crash report of the JVM is small.
            - name: QUORATE_JAVA_OPTS
              value: -XX:-CreateCoredumpOnCrash
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: fleet
              containerPort: 2381
            - name: metrics
              containerPort: 2382
          # /livez passes without a majority and during a long start, since a restart would not help.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 2
            timeoutSeconds: 5
            # Ten minutes, for members that wait to join.
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz executes a linearizable read.
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            # No CPU limit, since a throttled member misses heartbeats.
            # The heap is a quarter of the memory limit. The rest is for immutable memtables,
            # buffers, classes and code. Pages that LMDB maps are cache, which the kernel reclaims.
            limits:
              memory: 2Gi
          # The heap cannot change while the member runs.
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          securityContext:
            allowPrivilegeEscalation: false
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/quorate
            - name: tmp
              mountPath: /tmp
            - name: client-tls
              mountPath: /etc/quorate/client-tls
              readOnly: true
            - name: peer-tls
              mountPath: /etc/quorate/peer-tls
              readOnly: true
      volumes:
        # Each start extracts two native libraries here.
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: client-tls
          secret:
            secretName: quorate-client-tls
            defaultMode: 0440
        - name: peer-tls
          secret:
            secretName: quorate-peer-tls
            defaultMode: 0440
