apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
data:
  slotmesh.conf: |
    # The cluster forms at this size. Afterwards, the StatefulSet's replicas decide the size.
    cluster-primaries {{ int .Values.primaries }}
    {{- include "slotmesh.directives" . | nindent 4 }}
