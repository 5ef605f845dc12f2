"""The code that all tests, benchmarks and demonstrations with real processes share.

    local_cluster   LocalCluster: a cluster of `shoal up`, with guards and network namespaces
    containers      ContainerCluster: a LocalCluster with containerd, and manifests of pods
    pod_cluster     PodCluster: a LocalCluster whose tests act from inside its nodes and pods
    local_nodes     a base class for tests that start a LocalCluster each
    kubernetes      KubernetesCluster: a real Kubernetes with one node, in namespaces of its own
    shoald_node     Node: one shoald, started with flags as on a real machine
    group           Group: a base class for tests that kill, stop and damage several such nodes
    controllers     creates, registers and starts controllers that run in their own processes
    api, waiting    a client of the API; waiting for conditions
    processes       finding processes, and what they have used
    programs        finding or building the programs under test

Each folder of scripts has a file harness.py through which its scripts import this package.
"""
