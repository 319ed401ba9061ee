# A drain evicts the next pod only when the previous one is ready again.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "slotmesh.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "slotmesh.labels" . | nindent 6 }}
