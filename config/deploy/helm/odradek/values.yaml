# 1 or 3. Every node is a broker and a controller. The number cannot be changed after the installation.
nodes: 1

# The name of the service, the StatefulSet and the other resources. Default: the release name. Set it if another chart
# of the release uses that name. It cannot be changed after the installation, because it also names the volumes.
fullnameOverride: ""

# An existing service account for the pods, such as one with an IAM role for tiered storage.
serviceAccountName: ""

# An image from `npm run image`, in a registry that the cluster can reach.
image: odradek:latest
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# The cluster id. Default: one that is derived from the namespace and the name above. To start on a backup of another
# release, set that release's id.
clusterId: ""
clusterDomain: cluster.local

# Broker configs, such as `num.partitions: 3`. They override those of the chart.
config: {}

storage:
  size: 10Gi
  # Default: the cluster's default storage class.
  className: ""

resources:
  requests:
    cpu: 500m
    memory: 512Mi

# Creates a PodMonitor for the Prometheus Operator.
podMonitor:
  enabled: false
  labels: {}

# Added to the pod as they are, for example for key stores and passwords from secrets.
env: []
volumes: []
volumeMounts: []
nodeSelector: {}
tolerations: []
