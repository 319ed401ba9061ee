{{- /* Each pod has a label of at most 63 characters: this name, a dash and a hash of 10. */ -}}
{{- if gt (len .Release.Name) 52 -}}
{{- fail "The release's name may have at most 52 characters, or Kubernetes creates no pod." -}}
{{- end -}}
{{- $secret := include "slotmesh.secret" . -}}
{{- $strictZones := or .Values.strictZones .Values.strictPlacement | default false -}}
{{- $backup := .Values.backup | default dict -}}
{{- $backupSecrets := dict "slotmesh-s3" $backup.credentialsSecretName "slotmesh-backup" $backup.keySecretName "slotmesh-s3-ca" $backup.caSecretName -}}
{{- $copiesModules := false -}}
{{- range .Values.modules }}{{ if .image }}{{ $copiesModules = true }}{{ end }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
spec:
  replicas: {{ mul .Values.primaries (add1 .Values.replicasPerPrimary) }}
  serviceName: {{ .Release.Name }}-members
  # No pod becomes ready without its peers, so the pods must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "slotmesh.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "slotmesh.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: slotmesh
        checksum/config: {{ include "slotmesh.directives" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}
      # A service named slotmesh would define SLOTMESH_PORT, which the image reads as its own port.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- include "slotmesh.context" .Values.podSecurityContext | nindent 8 }}
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{- dict $field . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if or .Values.strictHosts .Values.strictPlacement }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "slotmesh.labels" . | nindent 18 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "slotmesh.labels" . | nindent 20 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" $strictZones }}
          labelSelector:
            matchLabels:
              {{- include "slotmesh.labels" . | nindent 14 }}
      {{- if or .Values.zoneFromNode $copiesModules .Values.extraInitContainers }}
      initContainers:
        {{- if .Values.zoneFromNode }}
        # Writes to the data volume, because `kubectl drain` refuses a pod that has an emptyDir.
        - name: zone
          {{- include "slotmesh.container" . | nindent 10 }}
          command: [slotmesh, pod-zone, $(NODE_NAME), --file, /data/zone.conf]
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          volumeMounts:
            - {name: data, mountPath: /data}
        {{- end }}
        {{- range $index, $module := .Values.modules }}
        {{- if $module.image }}
        # -f replaces the copy of the previous start, even if that file is read-only.
        - name: module-{{ $index }}
          image: {{ quote $module.image }}
          {{- include "slotmesh.limits" $ | nindent 10 }}
          command:
            - cp
            - -f
            - {{ quote $module.path }}
            - {{ include "slotmesh.moduleFile" (list $index $module) }}
          volumeMounts:
            - {name: data, mountPath: /data}
        {{- end }}
        {{- end }}
        {{- with .Values.extraInitContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      containers:
        - name: slotmesh
          {{- include "slotmesh.container" . | nindent 10 }}
          args:
            - /etc/slotmesh/slotmesh.conf
            - --cluster-announce-hostname
            - $(POD_NAME).{{ include "slotmesh.members" . }}
            - --cluster-machine
            - $(NODE_NAME)
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: SLOTMESH_ANNOUNCE_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: SLOTMESH_SECRET
              valueFrom: {secretKeyRef: {name: {{ $secret }}, key: secret}}
            - name: SLOTMESH_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ $secret }}, key: password}}
            - name: SLOTMESH_CLUSTER
              value: "yes"
            # The member that the stop hook and `kubectl exec ... slotmesh` ask.
            - name: SLOTMESH_NODE
              value: 127.0.0.1:6379
            {{- with .Values.acl.user }}
            - {name: SLOTMESH_USER, value: {{ quote . }}}
            {{- end }}
            {{- if .Values.tls.enabled }}
            - {name: SLOTMESH_TLS, value: "yes"}
            - {name: SLOTMESH_TLS_CERT, value: /etc/slotmesh-tls/tls.crt}
            - {name: SLOTMESH_TLS_KEY, value: /etc/slotmesh-tls/tls.key}
            - {name: SLOTMESH_TLS_CA, value: /etc/slotmesh-tls/ca.crt}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: client, containerPort: 6379}
            - {name: bus, containerPort: 16379}
            {{- if .Values.singlePort.enabled }}
            - {name: single, containerPort: 26379}
            {{- end }}
            - {name: http, containerPort: 36379}
          # Passes while the node loads or waits for its peers. Fails if its engine is stuck.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          # Gates the client service, rolling updates and evictions.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 3
          lifecycle:
            preStop:
              exec:
                command: [slotmesh, pod-stop]
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/slotmesh, readOnly: true}
            {{- if .Values.tls.enabled }}
            - {name: slotmesh-tls, mountPath: /etc/slotmesh-tls, readOnly: true}
            {{- end }}
            {{- if .Values.acl.secretName }}
            - {name: slotmesh-acl, mountPath: /etc/slotmesh-acl, readOnly: true}
            {{- end }}
            {{- range $volume, $name := $backupSecrets }}
            {{- if $name }}
            - {name: {{ $volume }}, mountPath: /etc/{{ $volume }}, readOnly: true}
            {{- end }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        {{- if .Values.tls.enabled }}
        - name: slotmesh-tls
          secret:
            secretName: {{ .Values.tls.secretName | default (print .Release.Name "-tls") | quote }}
        {{- end }}
        {{- with .Values.acl.secretName }}
        - name: slotmesh-acl
          secret:
            secretName: {{ quote . }}
        {{- end }}
        {{- range $volume, $name := $backupSecrets }}
        {{- if $name }}
        - name: {{ $volume }}
          secret:
            secretName: {{ quote $name }}
        {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
