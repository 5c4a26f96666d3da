{{- $name := include "levee.name" . -}}
{{- $secret := required "Set tls.secretName to the secret with the key stores. See levee/docs/kubernetes.md." .Values.tls.secretName -}}
{{- $archive := .Values.archive | default dict -}}
{{- $auth := .Values.auth | default dict -}}
{{- $clientTls := .Values.clientTls | default dict -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  labels: {{- include "levee.labels" . | nindent 4 }}
spec:
  # Scaling does not change the members of the cluster.
  replicas: {{ include "levee.replicas" . }}
  serviceName: {{ $name }}-peers
  # The first start waits for all pods. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels: {{- include "levee.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "levee.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include "levee.config" . | sha256sum | quote }}
        kubectl.kubernetes.io/default-container: broker
        {{- range $key, $value := .Values.podAnnotations }}
        {{ $key | quote }}: {{ $value | quote }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Up to a minute of it is for the preStop hook.
      terminationGracePeriodSeconds: 180
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      {{- with .Values.spreadOver }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ quote . }}
              labelSelector:
                matchLabels: {{- include "levee.labels" $ | nindent 18 }}
      {{- end }}
      # Holds back the broker while the pod is named in the value "maintenance". No probe runs meanwhile.
      initContainers:
        - name: maintenance
          image: {{ .Values.image | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command:
            - sh
            - -c
            - trap 'exit 143' TERM; while grep -qxF "$POD_NAME" /opt/levee-maintenance/pods; do sleep 1; done
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          resources: {{ toJson .Values.resources }}
          securityContext: {{- include "levee.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /opt/activemq/data
            {{- if $archive.claimName }}
            - name: levee-archive
              mountPath: /opt/levee-archive
            {{- end }}
            - name: maintenance
              mountPath: /opt/levee-maintenance
              readOnly: true
            - name: tmp
              mountPath: /tmp
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      containers:
        - name: broker
          image: {{ required "Set image to the image that you built from levee/deploy/Containerfile." .Values.image | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/opt/activemq/levee/deploy/run-broker]
          # "levee cluster" reads the same variables, so it needs no options in a pod.
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: LEVEE_NODE_ID
              value: $(POD_NAME)
            - name: LEVEE_PEERS
              value: {{ include "levee.peers" . | quote }}
            - name: LEVEE_BROKER_NAME
              value: {{ .Values.brokerName | default $name | quote }}
            - name: LEVEE_ELECTION_TIMEOUT_MILLIS
              value: {{ .Values.electionTimeoutMillis | quote }}
            - name: LEVEE_REJOIN_EMPTY
              valueFrom:
                configMapKeyRef:
                  name: {{ $name }}-maintenance
                  key: rejoinEmpty
            - name: LEVEE_KEY_STORE
              value: {{ printf "/opt/levee-tls/%s" .Values.tls.keyStore | quote }}
            - name: LEVEE_TRUST_STORE
              value: {{ printf "/opt/levee-tls/%s" .Values.tls.trustStore | quote }}
            {{- range list "LEVEE_KEY_STORE_PASSWORD" "LEVEE_TRUST_STORE_PASSWORD" }}
            - name: {{ . }}
              valueFrom:
                secretKeyRef:
                  name: {{ $.Values.tls.passwordSecretName | default $secret | quote }}
                  key: {{ $.Values.tls.passwordKey | quote }}
            {{- end }}
            {{- with $auth.secretName }}
            {{- range $key := list "username" "password" }}
            - name: LEVEE_CLIENT_{{ upper $key }}
              valueFrom:
                secretKeyRef:
                  name: {{ $auth.secretName | quote }}
                  key: {{ $key }}
            {{- end }}
            {{- end }}
            {{- if $clientTls.secretName }}
            # The second pair makes "levee send" and the like trust the broker's own certificate.
            {{- range list "LEVEE_CLIENT_KEY_STORE" "LEVEE_BROKER_TRUST_STORE" }}
            - name: {{ . }}
              value: {{ printf "/opt/levee-client-tls/%s" ($clientTls.keyStore | default "keystore.p12") | quote }}
            - name: {{ . }}_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ $clientTls.passwordSecretName | default $clientTls.secretName | quote }}
                  key: {{ $clientTls.passwordKey | default "password" | quote }}
            {{- end }}
            {{- end }}
            {{- if and $archive.switchOff $archive.claimName }}
            {{- fail "archive.switchOff and archive.claimName contradict each other. Clear one of them." }}
            {{- else if $archive.switchOff }}
            - name: LEVEE_ARCHIVE_DIRECTORY
              value: none
            {{- else if $archive.claimName }}
            - name: LEVEE_ARCHIVE_DIRECTORY
              value: /opt/levee-archive
            {{- with $archive.retentionMillis }}
            - name: LEVEE_ARCHIVE_RETENTION_MILLIS
              value: {{ int64 . | quote }}
            {{- end }}
            {{- with $archive.limit }}
            - name: LEVEE_ARCHIVE_LIMIT
              value: {{ quote . }}
            {{- end }}
            {{- with $archive.backlog }}
            - name: LEVEE_ARCHIVE_BACKLOG
              value: {{ quote . }}
            {{- end }}
            {{- end }}
            # "levee" shares the broker's memory limit, and copies the store to inspect it. A full /tmp gets a pod evicted.
            - name: LEVEE_JAVA_OPTS
              value: -Xmx{{ .Values.commandHeap }} -XX:+UseSerialGC -Djava.io.tmpdir=/opt/activemq/data
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - name: replication
              containerPort: 61700
            - name: monitor
              containerPort: 9161
            {{- range $protocol, $port := include "levee.clientPorts" . | fromJson }}
            - name: {{ $protocol | quote }}
              containerPort: {{ $port }}
            {{- end }}
          # A leader hands over first. If the majority cannot spare the pod, Kubernetes records an event and stops it anyway.
          lifecycle:
            preStop:
              exec:
                command: [sh, /opt/activemq/levee/deploy/prepare-stop]
          # /live answers before the store opens, so no probe limits a recovery or a copy of the store.
          startupProbe:
            httpGet: {path: /live, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /live, port: monitor}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /active or a client port: a standby must count as available for updates and the disruption budget.
          readinessProbe:
            httpGet: {path: /ready, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: 2
            failureThreshold: 3
          resources: {{ toJson .Values.resources }}
          securityContext: {{- include "levee.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /opt/activemq/data
            {{- if $archive.claimName }}
            - name: levee-archive
              mountPath: /opt/levee-archive
            {{- end }}
            # A deposed broker reads the file again. With subPath it keeps its version until its pod is replaced.
            - name: config
              mountPath: /opt/activemq/conf/activemq.xml
              subPath: activemq.xml
              readOnly: true
            # Without subPath, so that a running node gets renewed certificates.
            - name: tls
              mountPath: /opt/levee-tls
              readOnly: true
            {{- if $clientTls.secretName }}
            - name: levee-client-tls
              mountPath: /opt/levee-client-tls
              readOnly: true
            {{- end }}
            - name: tmp
              mountPath: /tmp
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ $name }}-config
        - name: maintenance
          configMap:
            name: {{ $name }}-maintenance
        - name: tls
          secret:
            secretName: {{ quote $secret }}
            defaultMode: 288 # 0440
        {{- with $clientTls.secretName }}
        - name: levee-client-tls
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
        {{- end }}
        - name: tmp
          emptyDir: {}
        {{- with $archive.claimName }}
        - name: levee-archive
          persistentVolumeClaim:
            claimName: {{ quote . }}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size | quote }}
