{{/* Names of services must be DNS labels, and Kubernetes adds 11 characters to a StatefulSet's name in a label. */}}
{{- define "levee.name" -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" .Release.Name) -}}
{{- fail (printf "The release name %s cannot name services. Use up to 52 lower-case letters, digits and hyphens, and start with a letter." .Release.Name) -}}
{{- end -}}
{{- .Release.Name -}}
{{- end -}}

{{- define "levee.labels" -}}
app.kubernetes.io/name: levee
app.kubernetes.io/instance: {{ include "levee.name" . | quote }}
{{- end -}}

{{/* With --reuse-values, a release from an older chart lacks the value. */}}
{{- define "levee.replicas" -}}
{{- .Values.replicas | default 3 -}}
{{- end -}}

{{- define "levee.peers" -}}
{{- $name := include "levee.name" . -}}
{{- range $i := until (include "levee.replicas" . | int) -}}
{{ if $i }},{{ end }}{{ $name }}-{{ $i }}={{ $name }}-{{ $i }}.{{ $name }}-peers.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}:61700
{{- end -}}
{{- end -}}

{{- /* An older image refuses a property that it does not know, so this one is set only on request. */ -}}
{{- define "levee.config" -}}
{{- $xml := .Values.config | default (.Files.Get "files/activemq.xml") -}}
{{- with .Values.clientInactivityTimeoutMillis -}}
{{- $xml = regexReplaceAll `<!-- (<property name="clientInactivityTimeoutMillis").*-->` $xml (printf `${1} value="%d"/>` (int .)) -}}
{{- end -}}
{{- if kindIs "bool" .Values.createIfMissing -}}
{{- $xml = regexReplaceAll `<!-- (<property name="createIfMissing").*-->` $xml (printf `${1} value="%t"/>` .Values.createIfMissing) -}}
{{- end -}}
{{- $auth := .Values.auth | default dict -}}
{{- if $auth.secretName -}}
{{- if not (contains "<!-- auth.secretName -->" $xml) -}}
{{- fail "auth.secretName has no effect on this config. Put <!-- auth.secretName --> into its plugins element, as in files/activemq.xml." -}}
{{- end -}}
{{- $xml = replace "<!-- auth.secretName -->" (include "levee.login" .) $xml -}}
{{- end -}}
{{- $tls := .Values.clientTls | default dict -}}
{{- if and $tls.secretName (not (contains "<!-- clientTls.secretName: " $xml)) (not (contains "LEVEE_CLIENT_KEY_STORE" $xml)) -}}
{{- fail "clientTls.secretName has no effect on this config. Copy the two comments that name it from files/activemq.xml." -}}
{{- end -}}
{{- range $value := list "secretName" "allowPlaintext" -}}
{{- if get $tls $value -}}
{{- $xml = regexReplaceAll (printf `(?s)<!-- clientTls\.%s: (.*?) -->` $value) $xml "${1}" -}}
{{- end -}}
{{- end -}}
{{- $active := regexReplaceAll `(?s)<!--.*?-->` $xml "" -}}
{{- $login := and (regexMatch `<[^<>]*(AuthenticationPlugin|[sS]hiroPlugin)` $active) (not (regexMatch `anonymousAccessAllowed\W+(value\W+)?true` $active)) -}}
{{- if not (or $login $auth.allowAnonymous) -}}
{{- fail "Clients would need no login. Set auth.secretName to a secret with a username and a password, or set auth.allowAnonymous=true. For an existing release, also set rejoinEmpty=false, and networkPolicy.clients and networkPolicy.monitors if those are in other namespaces. See levee/docs/kubernetes.md." -}}
{{- end -}}
{{- $connectors := regexFindAll `<(\w+:)?transportConnector\s[^>]*>` $active -1 -}}
{{- $encrypted := not (empty $connectors) -}}
{{- range $connectors -}}
{{- $encrypted = and $encrypted (regexMatch `\suri\s*=\s*["']([a-z+]*ssl|https|wss|vm)://` .) -}}
{{- end -}}
{{- if not (or $encrypted $tls.allowPlaintext) -}}
{{- fail "Clients would send their logins and messages unencrypted. Set clientTls.secretName to a secret with a key store; in your own config, give each transportConnector a URI with TLS, such as ssl://. To keep the unencrypted port of an existing release while its clients move, also set clientTls.allowPlaintext=true. See levee/docs/kubernetes.md." -}}
{{- end -}}
{{- $xml -}}
{{- end -}}

{{- /* The ports on which clients connect, by name, as JSON. */ -}}
{{- define "levee.clientPorts" -}}
{{- $tls := .Values.clientTls | default dict -}}
{{- $ports := deepCopy .Values.clientPorts -}}
{{- if not (or .Values.config $tls.allowPlaintext) -}}
{{- $ports = omit $ports "openwire" -}}
{{- end -}}
{{- if and $tls.secretName (not (has "61617" (values $ports | toStrings))) -}}
{{- $ports = set $ports "openwire-tls" 61617 -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{- /* Not placeholders, because Spring would interpret special characters in the password. XBean takes a single # for a bean's name. */ -}}
{{- define "levee.login" -}}
<simpleAuthenticationPlugin>
        <users>
          <authenticationUser username="##{systemEnvironment['LEVEE_CLIENT_USERNAME']}"
              password="##{systemEnvironment['LEVEE_CLIENT_PASSWORD']}" groups="users"/>
        </users>
      </simpleAuthenticationPlugin>
{{- end -}}

{{- define "levee.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}
