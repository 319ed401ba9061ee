{{- if .Values.monitoring.enabled -}}
{{- $own := .Values.monitoring.secretName -}}
{{- $directives := include "slotmesh.directives" . -}}
{{- $borrows := and (not $own) (regexMatch "(?im)^http-auth \"?yes\"?$" $directives) -}}
{{- if $borrows -}}
# A PodMonitor takes the user's name only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-monitor-user
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "slotmesh.labels" . | nindent 4 }}
data:
  username: {{ .Values.acl.user | default "default" | b64enc | quote }}
---
{{ end -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "slotmesh.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: 15s
      {{- if $own }}
      basicAuth:
        username: {name: {{ quote $own }}, key: username}
        password: {name: {{ quote $own }}, key: password}
      {{- else if $borrows }}
      basicAuth:
        username: {name: {{ .Release.Name }}-monitor-user, key: username}
        password: {name: {{ include "slotmesh.secret" . }}, key: password}
      {{- end }}
      relabelings:
        # A pod keeps its name, but not its address.
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: instance
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "alerts.yml" | required "alerts.yml is missing" | fromYaml | toYaml | nindent 2 }}
{{- end }}
