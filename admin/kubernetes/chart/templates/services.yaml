# Clients connect here first. They then learn the pods' addresses from the cluster.
apiVersion: v1
kind: Service
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "slotmesh.service" . | nindent 2 }}
  ports:
    - name: client
      port: 6379
      targetPort: client
---
# The members find each other by this name, before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "slotmesh.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  {{- include "slotmesh.service" . | nindent 2 }}
  ports:
    - name: client
      port: 6379
      targetPort: client
    - name: bus
      port: 16379
      targetPort: bus
{{- if .Values.singlePort.enabled }}
---
# Clients without cluster support connect here. Any pod serves them as one ordinary server.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-single
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "slotmesh.labels" . | nindent 4 }}
  {{- with .Values.singlePort.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.singlePort.serviceType }}
  {{- with .Values.singlePort.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- include "slotmesh.service" . | nindent 2 }}
  ports:
    - name: single
      port: 6379
      targetPort: single
{{- end }}
