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

{{/* The name of the Secret with the keys `secret` and `password`, quoted. */}}
{{- define "slotmesh.secret" -}}
{{ .Values.secretName | default .Release.Name | quote }}
{{- end }}

{{/* The start of each Service's spec. */}}
{{- define "slotmesh.service" -}}
selector:
  {{- include "slotmesh.labels" . | nindent 2 }}
{{- with .Values.ipFamilyPolicy }}
ipFamilyPolicy: {{ . }}
{{- end }}
{{- with .Values.ipFamilies }}
ipFamilies: {{ toJson . }}
{{- end }}
{{- end }}

{{/* A security context without its empty texts. Helm ignores a parent chart's null. */}}
{{- define "slotmesh.context" -}}
{{- $fields := dict -}}
{{- range $name, $value := . }}
{{- if ne (toString $value) "" }}{{ $_ := set $fields $name $value }}{{ end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{/* The fields that all containers of the chart share. */}}
{{- define "slotmesh.limits" -}}
securityContext:
  {{- include "slotmesh.context" .Values.securityContext | nindent 2 }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
{{- end }}

{{/* The fields of a container that runs slotmesh's image. */}}
{{- define "slotmesh.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{ include "slotmesh.limits" . }}
{{- end }}

{{/* The file that the node loads for an item of `modules`. The argument is (list INDEX ITEM). */}}
{{- define "slotmesh.moduleFile" -}}
{{- $module := last . -}}
{{- if $module.image -}}
/data/module-{{ first . }}.so
{{- else -}}
{{ $module.path }}
{{- end }}
{{- end }}

{{/* The directives whose change must restart the pods. */}}
{{- define "slotmesh.directives" -}}
cluster-replicas {{ int .Values.replicasPerPrimary }}
cluster-seeds {{ include "slotmesh.members" . }}:6379
http-bind 0.0.0.0 -::*
{{- /* Kubernetes sends SIGTERM only once, so the node must exit even if it cannot save. */}}
shutdown-on-sigterm failover force
{{- if .Values.singlePort.enabled }}
single-{{ if .Values.tls.enabled }}tls-{{ end }}port 26379
{{- end }}
{{- if .Values.tls.enabled }}
port 0
tls-port 6379
tls-replication yes
tls-cluster yes
tls-cert-file /etc/slotmesh-tls/tls.crt
tls-key-file /etc/slotmesh-tls/tls.key
tls-ca-cert-file /etc/slotmesh-tls/ca.crt
tls-auto-reload-interval 60
{{- /* A certificate can name the pods, but not their changing addresses. */}}
cluster-preferred-endpoint-type hostname
{{- end }}
{{- if .Values.acl.secretName }}
aclfile /etc/slotmesh-acl/users.acl
{{- end }}
{{- with .Values.acl.user }}
masteruser {{ quote . }}
{{- end }}
{{- with .Values.backup }}
{{- if .target }}
backup-target {{ quote .target }}
backup-base-every {{ mul 3600 (int .baseEveryHours) }}
backup-keep {{ mul 86400 (int .keepDays) }}
backup-spool-limit {{ kindIs "string" .spoolLimit | ternary .spoolLimit (toJson .spoolLimit) }}
{{- end }}
{{- with .s3Endpoint }}
backup-s3-endpoint {{ quote . }}
{{- end }}
{{- with .s3Region }}
backup-s3-region {{ quote . }}
{{- end }}
{{- with .s3Profile }}
backup-s3-profile {{ quote . }}
{{- end }}
{{- with .s3Addressing }}
backup-s3-addressing {{ quote . }}
{{- end }}
{{- with .s3Proxy }}
backup-s3-proxy {{ quote . }}
{{- end }}
{{- with .s3Sse }}
backup-s3-sse {{ quote . }}
{{- end }}
{{- with .s3SseKmsKeyId }}
backup-s3-sse-kms-key-id {{ quote . }}
{{- end }}
{{- if .caSecretName }}
backup-s3-ca-file /etc/slotmesh-s3-ca/ca.crt
{{- end }}
{{- if .credentialsSecretName }}
backup-s3-credentials-file /etc/slotmesh-s3/credentials
{{- end }}
{{- if .keySecretName }}
backup-key-file /etc/slotmesh-backup/key
{{- end }}
{{- end }}
{{- range $index, $module := .Values.modules }}
loadmodule {{ include "slotmesh.moduleFile" (list $index $module) | quote }}
{{- range $module.args }} {{ kindIs "string" . | ternary . (toJson .) | quote }}{{ end }}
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
