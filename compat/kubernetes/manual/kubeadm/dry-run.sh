pod=$(kubectl -n kube-system get pod "etcd-$node" -o json) &&
echo | kubectl -n kube-system run "dry-run-$node" --image "$image" --restart Never \
  --stdin --rm --quiet --pod-running-timeout 10m --overrides "$(
    printf %s "$pod" | jq --arg image "$image" '{spec}
      | del(.spec | .restartPolicy, .priority, .priorityClassName)
      | .spec.containers[0] |= del(.ports, .startupProbe, .livenessProbe, .readinessProbe) + {
          image: $image, stdin: true, stdinOnce: true,
          env: (.env + [{name: "QUORATE_PROBES", value: ({startupProbe, livenessProbe} | tojson)}]),
          command: (["sh", "-c", "read attached; exec \"$0\" --dry-run \"$@\""] + .command)}')"
