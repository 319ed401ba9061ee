{{- $secret := .Values.secretName | default .Release.Name -}}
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
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        # Otherwise each start would make the files with secrets readable for the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- with get $.Values $field }}
      {{- dict $field . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- if .Values.strictPlacement }}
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
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" .Values.strictPlacement }}
          labelSelector:
            matchLabels:
              {{- include "slotmesh.labels" . | nindent 14 }}
      {{- if or .Values.zoneFromNode .Values.extraInitContainers }}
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
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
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
