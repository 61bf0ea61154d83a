# Deletes the volume of each pod that a scale-down removes. Scaling to zero then deletes all data.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      kind: StatefulSet
      name: quorate
    patch: |-
      - op: replace
        path: /spec/persistentVolumeClaimRetentionPolicy/whenScaled
        value: Delete
