# What the class replicated declares to the external storage tests of Kubernetes.
StorageClass: {FromExistingClassName: replicated}
SnapshotClass: {FromExistingClassName: replicated}
DriverInfo:
  Name: replicated.shoal.dev
  SupportedSizeRange: {Min: 256Mi, Max: 16Ti}
  Capabilities:
    persistence: true
    exec: true
    fsGroup: true
    multipods: true
    readWriteOncePod: true
    controllerExpansion: true
    nodeExpansion: true
    snapshotDataSource: true
    pvcDataSource: true
