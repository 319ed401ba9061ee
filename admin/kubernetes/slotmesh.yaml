# Rendered from admin/kubernetes/chart by admin/kubernetes/render.
---
# A drain evicts the next pod only when the previous one is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: slotmesh
      app.kubernetes.io/instance: "slotmesh"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
data:
  slotmesh.conf: |
    # The cluster forms at this size. Afterwards, the StatefulSet's replicas decide the size.
    cluster-primaries 3
    cluster-replicas 1
    cluster-seeds slotmesh-members.default.svc:6379
    http-bind 0.0.0.0 -::*
    shutdown-on-sigterm failover force
    single-port 26379
    include /data/zone.conf
    appendonly yes
    cluster-auto-rebalance yes
    maxmemory 1gb
    min-in-sync 1
    repl-diskless-sync-delay 0
    write-safety synced
---
# The init container reads the zone label of its node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: slotmesh:default:slotmesh
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: slotmesh:default:slotmesh
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: slotmesh:default:slotmesh
subjects:
  - kind: ServiceAccount
    name: slotmesh
    namespace: "default"
---
# The stop hook reads `replicas` to tell a restart from a scale-down.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [slotmesh]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: slotmesh
subjects:
  - kind: ServiceAccount
    name: slotmesh
    namespace: "default"
---
# Clients connect here first. They then learn the pods' addresses from the cluster.
apiVersion: v1
kind: Service
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  selector:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
  ports:
    - name: client
      port: 6379
      targetPort: client
---
# The members find each other by this name, before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: slotmesh-members
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
  ports:
    - name: client
      port: 6379
      targetPort: client
    - name: bus
      port: 16379
      targetPort: bus
---
# Clients without cluster support connect here. Any pod serves them as one ordinary server.
apiVersion: v1
kind: Service
metadata:
  name: slotmesh-single
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
  ports:
    - name: single
      port: 6379
      targetPort: single
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: slotmesh
  namespace: "default"
  labels:
    app.kubernetes.io/name: slotmesh
    app.kubernetes.io/instance: "slotmesh"
spec:
  replicas: 6
  serviceName: slotmesh-members
  # No pod becomes ready without its peers, so the pods must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: slotmesh
      app.kubernetes.io/instance: "slotmesh"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: slotmesh
        app.kubernetes.io/instance: "slotmesh"
      annotations:
        kubectl.kubernetes.io/default-container: slotmesh
        checksum/config: "5b8bf7f962461c01c61fb3b090ee96c1cf2551af922bbf22b317d454e2d5c7d2"
    spec:
      serviceAccountName: slotmesh
      # A service named slotmesh would define SLOTMESH_PORT, which the image reads as its own port.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1800
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: slotmesh
                    app.kubernetes.io/instance: "slotmesh"
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: slotmesh
              app.kubernetes.io/instance: "slotmesh"
      initContainers:
        # Writes to the data volume, because `kubectl drain` refuses a pod that has an emptyDir.
        - name: zone
          image: localhost/slotmesh:0.3.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
          command: [slotmesh, pod-zone, $(NODE_NAME), --file, /data/zone.conf]
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          volumeMounts:
            - {name: data, mountPath: /data}
      containers:
        - name: slotmesh
          image: localhost/slotmesh:0.3.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
          args:
            - /etc/slotmesh/slotmesh.conf
            - --cluster-announce-hostname
            - $(POD_NAME).slotmesh-members.default.svc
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
              valueFrom: {secretKeyRef: {name: "slotmesh", key: secret}}
            - name: SLOTMESH_PASSWORD
              valueFrom: {secretKeyRef: {name: "slotmesh", key: password}}
            - name: SLOTMESH_CLUSTER
              value: "yes"
            # The member that the stop hook and `kubectl exec ... slotmesh` ask.
            - name: SLOTMESH_NODE
              value: 127.0.0.1:6379
          ports:
            - {name: client, containerPort: 6379}
            - {name: bus, containerPort: 16379}
            - {name: single, containerPort: 26379}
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
      volumes:
        - name: config
          configMap: {name: slotmesh}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 4Gi
