{{- $name := include "quorate.name" . }}
{{- $authorities := include "quorate.authorities" . | fromJson }}

{{- if and (eq .Values.tls.mode "generated") (include "quorate.rendersSecrets" .) }}
{{- $days := 3650 }}
{{- range $authority, $certificates := $authorities }}
{{- $found := list }}
{{- range $certificates }}
{{- $secret := include "quorate.tlsSecret" (list $ .id) }}
{{- if lookup "v1" "Secret" $.Release.Namespace $secret }}{{ $found = append $found $secret }}{{ end }}
{{- end }}
{{- if not $found }}
{{- /* The key of the CA is stored nowhere. */}}
{{- $ca := genCA (printf "quorate-%s-ca" $authority) $days }}
{{- range $certificates }}
{{- $issued := genSignedCert .cn .ips .names $days $ca }}
---
{{ include "quorate.secretOnce" (list $ (include "quorate.tlsSecret" (list $ .id))) }}
type: kubernetes.io/tls
data:
  ca.crt: {{ b64enc $ca.Cert }}
  tls.crt: {{ b64enc $issued.Cert }}
  tls.key: {{ b64enc $issued.Key }}
{{- end }}
{{- else if lt (len $found) (len $certificates) }}
{{- fail (printf "only %s is left of the secrets of the client CA; restore the other, or delete this one too and give all clients new certificates" (first $found)) }}
{{- end }}
{{- end }}
{{- end }}

{{- if eq .Values.tls.mode "certManager" }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "quorate.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- range $authority, $certificates := $authorities }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "quorate.metadata" (list $ (printf "-%s-ca" $authority)) | nindent 2 }}
spec:
  isCA: true
  commonName: quorate-{{ $authority }}-ca
  secretName: {{ $name }}-{{ $authority }}-ca
  secretTemplate:
    labels:
      {{- include "quorate.selector" $ | nindent 6 }}
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Never
  issuerRef:
    name: {{ $name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "quorate.metadata" (list $ (print "-" $authority)) | nindent 2 }}
spec:
  ca:
    secretName: {{ $name }}-{{ $authority }}-ca
{{- range $certificates }}
{{- /* An existing issuer signs nothing that members trust, since others can use it or its root. */}}
{{- $issuer := and (eq .id "client") $.Values.tls.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "quorate.metadata" (list $ (printf "-%s-tls" .id)) | nindent 2 }}
spec:
  commonName: {{ .cn }}
  secretName: {{ include "quorate.tlsSecret" (list $ .id) | quote }}
  secretTemplate:
    labels:
      {{- include "quorate.selector" $ | nindent 6 }}
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
  usages: {{ prepend .usages "digital signature" | toJson }}
  {{- with .names }}
  dnsNames: {{ toJson . }}
  {{- end }}
  {{- with .ips }}
  ipAddresses: {{ toJson . }}
  {{- end }}
  issuerRef: {{ $issuer | default (dict "name" (print $name "-" $authority)) | toJson }}
{{- end }}
{{- end }}
{{- end }}
