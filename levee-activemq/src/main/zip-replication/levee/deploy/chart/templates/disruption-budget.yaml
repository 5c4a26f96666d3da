apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "levee.name" . | quote }}
  labels: {{- include "levee.labels" . | nindent 4 }}
spec:
  maxUnavailable: {{ div (include "levee.replicas" .) 2 }}
  selector:
    matchLabels: {{- include "levee.labels" . | nindent 6 }}
