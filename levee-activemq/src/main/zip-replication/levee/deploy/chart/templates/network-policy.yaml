{{- /* With --reuse-values, a release from an older chart lacks these values. */ -}}
{{- $policy := .Values.networkPolicy | default dict -}}
{{- $namespace := list (dict "podSelector" dict) -}}
{{- if dig "enabled" true $policy -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "levee.name" . | quote }}
  labels: {{- include "levee.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "levee.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "levee.labels" . | nindent 14 }}
      ports:
        - port: 61700
    - from: {{ $policy.clients | default $namespace | toJson }}
      ports:
        {{- range include "levee.clientPorts" . | fromJson }}
        - port: {{ . }}
        {{- end }}
    - from: {{ $policy.monitors | default $namespace | toJson }}
      ports:
        - port: 9161
{{- end }}
