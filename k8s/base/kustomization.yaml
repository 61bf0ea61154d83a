# A cluster of Quorate. The overlays set the number of members, and kubectl the namespace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - access.yaml
  - services.yaml
  - statefulset.yaml
  - disruption.yaml
  - network.yaml
labels:
  - pairs:
      app.kubernetes.io/name: quorate
# To set the registry: "kustomize edit set image quorate=<registry>/quorate:<tag>" in an overlay.
images:
  - name: quorate
    newTag: 0.8.0-SNAPSHOT
