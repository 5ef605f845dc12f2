# Faults of the leader's processes, machine and clock.
steps:
# The leader stalls: it hears nobody, and does not notice that it was replaced. Its verdicts about the others reach its
# successor afterwards. After a real pause, it is in this state only for the moment until its Raft actor runs again.
- parallel:
  - {fault: SuspendActor, node: leader, actor: raft, duration: 3s}
  - {fault: CutLink, node: leader, duration: 2500ms}
# The others must declare the node dead. The cluster is calm beforehand, so that they count as healthy.
- {fault: PauseNode, node: leader, after: 3s, duration: 8s}
- {fault: KillProcess, node: leader, process: shoald, duration: 35s}
# The lease-bound pod is replaced, and must not continue when its node does.
- {fault: PauseNode, workload: singleton, duration: 15s}
# A write of a controller reaches the log after its shard has moved. The successor is slow, so only the epoch can refuse that write.
- parallel:
  - {fault: SuspendActor, hosts: deployment, actor: proposer, after: 2s, duration: 3s}
  - {fault: CutLink, hosts: deployment, after: 4s, duration: 3500ms}
  - {fault: SlowActor, actor: controllers/deployment/shard-*, count: all, delay: 700ms, after: 4s, duration: 6s}
- {fault: PowerOff, node: leader, duration: 8s}
- {fault: JumpClock, node: leader, offset: 5m, duration: 2s}
- {fault: StopProcess, node: leader, process: shoald, after: 3s, duration: 3s}
- {fault: DriftClock, node: leader, driftPercent: 10, duration: 2s}
- {fault: KillActor, node: leader, actor: raft, duration: 35s}
- {fault: KillProcess, node: leader, process: guard, duration: 35s}
- {fault: JumpClock, node: leader, offset: -30s, duration: 2s}
- {fault: StopProcess, node: leader, process: guard, duration: 2s}
