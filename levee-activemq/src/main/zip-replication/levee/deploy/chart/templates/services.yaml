{{- $name := include "levee.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-peers
  labels: {{- include "levee.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # A pod becomes ready only after it has found its peers.
  publishNotReadyAddresses: true
  selector: {{- include "levee.labels" . | nindent 4 }}
  ports:
    - name: replication
      port: 61700
{{- range $i := until (include "levee.replicas" . | int) }}
---
# One stable address per pod, for a failover: URL. A service over all pods would send most clients to a standby.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $i }}
  labels: {{- include "levee.labels" $ | nindent 4 }}
spec:
  # Clients need not wait for the next probe of a new leader.
  publishNotReadyAddresses: true
  selector: {{- include "levee.labels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $i }}
  ports:
    {{- range $protocol, $port := include "levee.clientPorts" $ | fromJson }}
    - name: {{ $protocol | quote }}
      port: {{ $port }}
    {{- end }}
{{- end }}
