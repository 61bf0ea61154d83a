{{- /* conf/monitoring links to the rules and the dashboard in files/, since Flux omits links. */ -}}
{{- $name := include "quorate.name" . }}
{{- $metrics := .Values.metrics }}
{{- $job := print "quorate-etcd-" $name }}
{{- $here := printf ", namespace=%q" .Release.Namespace }}
{{- if $metrics.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "quorate.metadata" (list . "" $metrics.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorate.selector" . | nindent 6 }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: metrics
      interval: 15s
      relabelings:
        - action: replace
          targetLabel: job
          replacement: {{ $job }}
{{- end }}

{{- if $metrics.prometheusRule.enabled }}
{{- /* Narrowed to this release, so that two of them do not fire each other's alerts. */}}
{{- $rules := .Files.Get "files/alerts.yml" }}
{{- $rules = replace "job=~\"quorate-etcd.*\"" (printf "job=%q%s" $job $here) $rules }}
{{- $rules = replace "cronjob=\"quorate-backup\"" (printf "cronjob=\"%s-backup\"%s" $name $here) $rules }}
{{- $rules = replace "job_name=~\"quorate-backup-[0-9]+\"" (printf "job_name=~\"%s-backup-[0-9]+\"%s" $name $here) $rules }}
{{- with $metrics.prometheusRule.runbookUrl }}
{{- $rules = replace "runbook: docs/operate/runbook.md" (print "runbook_url: " .) $rules }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "quorate.metadata" (list . "" $metrics.labels) | nindent 2 }}
spec:
  groups:
    {{- range required "files/alerts.yml has no rules" (fromYaml $rules).groups }}
    {{- if or (eq .name "quorate") (and (eq .name "quorate-backup-job") (or $.Values.backup.enabled $.Values.disasterRecovery.enabled)) }}
    {{- $enabled := list }}
    {{- range .rules }}
    {{- if not (get ($metrics.prometheusRule.disabled | default dict) .alert) }}{{ $enabled = append $enabled . }}{{ end }}
    {{- end }}
    {{- list (set . "rules" $enabled) | toYaml | nindent 4 }}
    {{- end }}
    {{- end }}
{{- end }}

{{- if $metrics.dashboard.enabled }}
{{- /* Grafana refuses two files with the same uid or title. */}}
{{- $release := printf "%s/%s" .Release.Namespace $name }}
{{- $dashboard := .Files.Get "files/dashboard.json" | mustFromJson }}
{{- $_ := set $dashboard "uid" (print "quorate-" (sha256sum $release | trunc 16)) }}
{{- $_ = set $dashboard "title" (printf "Quorate (%s)" $release) }}
{{- range $dashboard.templating.list }}
{{- if eq .type "query" }}
{{- $_ = set . "query" (printf "label_values(up{job=%q%s}, %s)" $job $here .name) }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorate.metadata" (list . "-dashboard" (merge dict $metrics.labels (dict "grafana_dashboard" "1"))) | nindent 2 }}
data:
  {{ .Release.Namespace }}.{{ $name }}.json: {{ toJson $dashboard | quote }}
{{- end }}
