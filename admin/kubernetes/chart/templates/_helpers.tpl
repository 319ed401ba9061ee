{{/* The labels that select the pods of one cluster. */}}
{{- define "slotmesh.labels" -}}
app.kubernetes.io/name: slotmesh
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The metadata of an object that has the release's name. */}}
{{- define "slotmesh.metadata" -}}
name: {{ .Release.Name }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "slotmesh.labels" . | nindent 2 }}
{{- end }}

{{/* The DNS name of the headless service. The pod's search list adds the cluster's domain. */}}
{{- define "slotmesh.members" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc
{{- end }}

{{/* The fields that both containers share. */}}
{{- define "slotmesh.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
resources:
  {{- toYaml .Values.resources | nindent 2 }}
{{- end }}

{{/* The directives whose change must restart the pods. */}}
{{- define "slotmesh.directives" -}}
cluster-replicas {{ int .Values.replicasPerPrimary }}
cluster-seeds {{ include "slotmesh.members" . }}:6379
http-bind 0.0.0.0
shutdown-on-sigterm failover
{{- if .Values.singlePort.enabled }}
single-port 26379
{{- end }}
{{- if .Values.zoneFromNode }}
include /data/zone.conf
{{- end }}
{{- range $name, $value := .Values.config }}
{{- range (kindIs "slice" $value | ternary $value (list $value)) }}
{{- if kindIs "bool" . }}
{{ $name }} {{ ternary "yes" "no" . }}
{{- else if kindIs "float64" . }}
{{ $name }} {{ toJson . }}
{{- else if not (kindIs "invalid" .) }}
{{ $name }} {{ . | toString | default "\"\"" }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
