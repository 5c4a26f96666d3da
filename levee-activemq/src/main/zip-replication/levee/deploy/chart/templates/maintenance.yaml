{{- $name := include "levee.name" . -}}
{{- $pods := splitList " " .Values.maintenance | compact -}}
{{- $last := sub (include "levee.replicas" .) 1 -}}
{{- range $pods -}}
{{- if not (regexMatch (printf "^%s-[0-%d]$" $name $last) .) -}}
{{- fail (printf "maintenance names %s, but the pods are %s-0 to %s-%d. Separate them by spaces." . $name $name $last) -}}
{{- end -}}
{{- end -}}
# Not part of the pod template, so a change replaces no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-maintenance
  labels: {{- include "levee.labels" . | nindent 4 }}
data:
  pods: {{ join "\n" $pods | quote }}
  rejoinEmpty: {{ .Values.rejoinEmpty | default false | quote }}
