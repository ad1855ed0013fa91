{{- if .Values.podMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "odradek.name" . | quote }}
  labels: {{ toJson .Values.podMonitor.labels }}
spec:
  selector:
    matchLabels: {{- include "odradek.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: admin
      params: { topics: ["true"], partitions: ["true"], lag: ["true"] }
      # The shipped alert rules find the brokers by this job name.
      relabelings:
        - { targetLabel: job, replacement: odradek }
{{- end }}
