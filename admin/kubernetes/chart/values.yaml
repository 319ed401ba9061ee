# The image of ./package, as the nodes can pull it. The default tag is the chart's appVersion.
image:
  repository: localhost/slotmesh
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The Secret with the keys `secret` and `password`. The default is the release's name.
secretName: ""

# The cluster has primaries * (1 + replicasPerPrimary) pods.
primaries: 3
replicasPerPrimary: 1

# The Service RELEASE-single, for clients without cluster support. It also works from outside
# Kubernetes, with the type LoadBalancer or NodePort.
singlePort:
  enabled: true
  serviceType: ClusterIP
  annotations: {}
  loadBalancerSourceRanges: []  # The networks that may use the load balancer. Empty allows all.

# The Service RELEASE, for cluster clients.
service:
  annotations: {}

# The fields of these names in all three Services. Empty leaves the choice to Kubernetes.
ipFamilyPolicy: ""
ipFamilies: []

# Encrypts the client port, the single port, replication and the bus. The ports keep their numbers.
tls:
  enabled: false
  # The Secret with the keys `tls.crt`, `tls.key` and `ca.crt`. The default is RELEASE-tls.
  secretName: ""

acl:
  # The Secret whose key `users.acl` is the nodes' aclfile. Empty means no such file.
  secretName: ""
  # The user of replicas, the stop hook and `slotmesh` in a pod. It logs in with the key `password`
  # of the cluster's Secret. The default is the user `default`.
  user: ""

# The continuous backup.
backup:
  target: ""  # s3://BUCKET/PREFIX, or a folder that extraVolumeMounts gives all pods. Empty: none.
  baseEveryHours: 24
  keepDays: 7
  s3Endpoint: ""  # The default is AWS.
  s3Region: ""
  s3Profile: ""
  s3Addressing: ""  # path or virtual
  s3Proxy: ""
  s3Sse: ""  # AES256, aws:kms or aws:kms:dsse
  s3SseKmsKeyId: ""
  # The Secret whose key `ca.crt` has the store's CA. The default is the public CAs.
  caSecretName: ""
  # The Secret whose key `credentials` is a credentials file of AWS. The default is the pod's role.
  credentialsSecretName: ""
  # The Secret whose key `key` encrypts the backups. Keep a copy outside the cluster.
  keySecretName: ""
  spoolLimit: 1gb  # Each pod's volume needs room for this, and for a snapshot.

# The modules that each node loads, in this order. An item has these keys:
#   path   the module's file
#   image  optional: an image that has this file and `cp`. Otherwise the node's container has it.
#   args   optional: a list of arguments for the module
modules: []

# Directives of slotmesh-node. A list writes one line for each item, and null removes a default.
# A change restarts the pods one by one.
config:
  maxmemory: 1gb
  appendonly: "yes"
  write-safety: synced
  # With one replica, a higher value refuses writes whenever a pod restarts.
  min-in-sync: 1
  cluster-auto-rebalance: "yes"
  repl-diskless-sync-delay: 0

# Keep the memory at 1.5 times maxmemory. A CPU limit would delay heartbeats.
resources:
  requests:
    cpu: 500m
    memory: 1536Mi
  limits:
    memory: 1536Mi

# Each pod's volume. Kubernetes allows no change after the installation.
storage:
  size: 4Gi
  className: ""  # The default is the cluster's default class.

# The time for a pod to stop. When the cluster shrinks, its slots must move within this time.
terminationGracePeriodSeconds: 1800

# Sets availability-zone from the node's label. This needs a ClusterRole that may read nodes.
zoneFromNode: true

# The scheduler prefers separate nodes and even zones. These values make a pod stay pending instead
# of breaking the rule.
strictHosts: false
strictZones: false  # Uses only nodes that have the label topology.kubernetes.io/zone.
strictPlacement: false  # Turns on both.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
podLabels: {}
serviceAccountAnnotations: {}  # Such as eks.amazonaws.com/role-arn, for backups.

# The node runs as any user that can write to its volume. "" or null removes a field.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  # Otherwise each start would make the files with secrets readable for the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# For each container that the chart defines. "" or null removes a field.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Additions to each pod. The variables and the mounts are for the node's container. Another
# container may also mount the pod's volume `data`.
extraInitContainers: []
extraContainers: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# A PodMonitor and a PrometheusRule. They need the Prometheus operator.
monitoring:
  enabled: false
  labels: {}  # The labels by which your Prometheus selects both.
  # A Secret with the keys `username` and `password`, for `http-auth yes`. By default, Prometheus
  # then logs in as acl.user.
  secretName: ""
