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

# false: the scheduler prefers separate nodes and even zones. true: a pod stays pending otherwise.
strictPlacement: false
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}

# Additions to each pod, for example to provide modules. The mounts are for the node's container.
# An init container may also mount the pod's volume `data`.
extraInitContainers: []
extraVolumes: []
extraVolumeMounts: []

# A PodMonitor and a PrometheusRule. They need the Prometheus operator.
monitoring:
  enabled: false
  labels: {}  # The labels by which your Prometheus selects both.
