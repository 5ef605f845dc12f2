# Faults of the links between nodes.
steps:
# The follower's replica lags behind, and it repeats writes whose results are late.
- {fault: DelayLink, node: follower, delay: 300ms, duration: 4s}
# The lease-bound pod is replaced while its node still runs.
- {fault: CutLink, workload: singleton, duration: 15s}
- {fault: CutLink, node: leader, duration: 8s}
- {fault: FlapLink, node: follower, period: 1s, duration: 4s}
- {fault: CutLink, node: leader, peers: follower, duration: 4s}
- {fault: CutLink, node: leader, direction: Incoming, duration: 4s}
- {fault: CutLink, percent: 20, duration: 4s}
- {fault: CutLink, node: follower, duration: 8s}
- {fault: CutLink, node: follower, direction: Outgoing, duration: 4s}
- {fault: DelayLink, node: leader, delay: 50ms, duration: 4s}
