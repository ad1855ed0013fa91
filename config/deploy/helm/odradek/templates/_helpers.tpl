{{/* The name of the resources, and so of the bootstrap address and the volumes. */}}
{{- define "odradek.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{/*
The selector includes the number of nodes. A selector is immutable, so Kubernetes refuses an upgrade that would change
the voters of a running quorum.
*/}}
{{- define "odradek.selector" -}}
app.kubernetes.io/name: odradek
app.kubernetes.io/instance: {{ include "odradek.name" . | quote }}
odradek/nodes: {{ .Values.nodes | quote }}
{{- end }}

{{/* The domain of the pods' stable host names. */}}
{{- define "odradek.domain" -}}
{{ include "odradek.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "odradek.voters" -}}
{{- range $index := until (int .Values.nodes) -}}
{{ if $index }},{{ end }}{{ $index }}@{{ include "odradek.name" $ }}-{{ $index }}.{{ include "odradek.domain" $ }}:9093
{{- end -}}
{{- end }}

{{/* A cluster id is 16 bytes in base64, so its last character carries only two bits. */}}
{{- define "odradek.clusterId" -}}
{{- $hash := printf "%s/%s" .Release.Namespace (include "odradek.name" .) | sha256sum | trunc 21 -}}
{{ .Values.clusterId | default (printf "%sA" $hash) }}
{{- end }}
