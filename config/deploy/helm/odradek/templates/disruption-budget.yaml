{{- if gt (int .Values.nodes) 1 -}}
# Draining Kubernetes nodes evicts one pod at a time, and the next only when the previous one is in the ISR again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "odradek.name" . | quote }}
  labels: {{- include "odradek.selector" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "odradek.selector" . | nindent 6 }}
{{- end }}
