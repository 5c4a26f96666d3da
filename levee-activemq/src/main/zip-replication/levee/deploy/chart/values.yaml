# See levee/docs/kubernetes.md.

# Required: the image that you built from levee/deploy/Containerfile and the zip with replication.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# 3 pods tolerate one failure, and 5 tolerate two. To change it later, follow kubernetes.md: it does not change the members.
replicas: 3

tls:
  # Required: the secret with the key stores and the trust store of the replication.
  secretName: ""
  # Its keys. Name one key store for all pods if its certificate has all their host names.
  keyStore: $(POD_NAME).p12
  trustStore: levee-trust.p12
  # The secret with the password of both stores, if it is another one, and the password's key.
  passwordSecretName: ""
  passwordKey: password

# Required: one of secretName and allowPlaintext, unless all connectors of your own config use TLS.
clientTls:
  # The secret with the certificate that clients see on port 61617. A broker reads it when it starts.
  secretName: ""
  # Its key with the PKCS #12 or JKS key store. This is the name that cert-manager uses.
  keyStore: keystore.p12
  # The secret with the key store's password, if it is another one, and the password's key.
  passwordSecretName: ""
  passwordKey: password
  # Opens port 61616 without TLS. Logins and messages cross the network in plain text there.
  allowPlaintext: false

# Required: one of these, unless your own config has an authentication plug-in.
auth:
  # The secret with the clients' login, under the keys username and password.
  secretName: ""
  # Skips the check for a login. Without one, whoever can connect can read and remove all messages.
  allowAnonymous: false

# Only the pods themselves reach the replication port. The lists are a NetworkPolicy's "from"; empty means this namespace.
networkPolicy:
  enabled: true
  # Who reaches the clientPorts.
  clients: []
  # Who reaches the metrics on port 9161.
  monitors: []

# Part of the nodes' host names, so it cannot change after the first start.
clusterDomain: cluster.local

# One volume per pod. It must be a block device with ext4 or XFS, not a network file system.
storage:
  size: 20Gi
  className: ""

# An archive of the commits: see levee/docs/archive.md.
archive:
  # Turns it on: an existing ReadWriteMany claim, which all pods mount at /opt/levee-archive.
  claimName: ""
  # Turns it off for a store that has had one, which does not start otherwise. Clear claimName too.
  switchOff: false
  retentionMillis: 604800000
  # The size beyond which the oldest history is deleted early, such as 80gb. Keep it below the claim's size.
  limit: ""
  # What each pod's own volume keeps while the archive is behind.
  backlog: 1gb

# Lets a pod whose volume was replaced copy the store from the others. Set it only for that, because an unmounted disk also
# looks empty. A change replaces no pod, and applies when a broker's container next starts.
rejoinEmpty: false

# Whether pods without a store found a new cluster: true for a deliberate new start, or false. If blank, they do unless their volumes
# or the archive record an earlier store. A pod has no other place for that record, so false also guards against all volumes being
# lost at once. With your own config, set it there.
createIfMissing: ""

# Pods that wait with their volume instead of starting the broker, such as "mq-0 mq-2". It applies when a pod is next created.
maintenance: ""

# By default the release name. An existing store needs the name of its broker.
brokerName: ""

# Keep it above the longest pause of a pod.
electionTimeoutMillis: 1000

# OpenWire clients leave a leader that has been silent for two to three times this long. With your own config, set it there.
# clientInactivityTimeoutMillis: 10000

# The heap is half of the memory limit. A CPU limit can pause a leader long enough to depose it.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 2Gi

# The heap of the "levee" command in the broker's container. It counts towards the same limit.
commandHeap: 256m

# Requires a Kubernetes node per pod. Use topology.kubernetes.io/zone for a zone per pod, or "" on a test cluster.
spreadOver: kubernetes.io/hostname
nodeSelector: {}
tolerations: []

podAnnotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: "9161"

# Replaces files/activemq.xml: --set-file config=my-activemq.xml
config: ""

# The ports of that file's transport connectors. The chart adds 61617 for clientTls.secretName, and leaves out openwire if it has
# neither your config nor clientTls.allowPlaintext.
clientPorts:
  openwire: 61616

extraEnv: []
extraVolumes: []
extraVolumeMounts: []
