# The faults from which `shoal chaos explore` draws.
#
# A pattern is a step with gaps. Its faults are written as in a game day, except that a list offers alternatives, and that
# missing fields are drawn. `{}` is any fault anywhere. The faults with `node: focus` share one node. Each round uses every
# pattern once, in a random order.
patterns:
- [{}, {}, {}, {}]
- [{}, {}, {}, {}, {}, {}]
- [{node: focus}, {node: focus}, {node: focus}, {}]
# Many actors die at about the same time.
- &kills [&kill {fault: KillActor}, *kill, *kill, *kill, *kill, *kill, *kill, *kill, *kill, *kill, *kill, *kill]
- *kills
# A controller dies between two writes, while results are late or lost.
- - {fault: [KillActor, CrashProcess], actor: [controllers/deployment/shard-*, controllers/replicaset/shard-*, scheduler],
     moment: [{beforeWrite: 1}, {beforeWrite: 2}, {beforeWrite: 3}], duration: 6s}
  - {fault: [DropMessages, DelayMessages], actor: proposer, message: Outcomes}
  - {}
# A write of a controller reaches the log after its shard has moved, and before its successor has done the same work.
- - {fault: SuspendActor, hosts: deployment, actor: proposer, after: 2s, duration: 3s}
  - {fault: CutLink, hosts: deployment, after: 4s, duration: 3500ms}
  - {fault: SlowActor, actor: controllers/deployment/shard-*, count: all, delay: 700ms, after: 4s, duration: 6s}
# The leader is replaced, and notices that late.
- - - {fault: DriftClock, node: leader, driftPercent: -90, after: 0s, duration: 4s}
    - {fault: DropMessages, node: leader, actor: raft, message: Tick, after: 300ms, duration: 4s}
  - {fault: CutLink, node: leader, after: 300ms, duration: 4s}
  - {}
# A node continues with what it knew before it was isolated.
- - {fault: SuspendActor, node: [leader, focus], actor: [raft, raft, proposer], after: 0s, duration: 3s}
  - {fault: CutLink, node: leader, after: 0s, duration: 2500ms}
# A failover is disturbed.
- - {fault: [KillProcess, PowerOff, PauseNode, CutLink], node: leader, after: 500ms}
  - - {fault: [KillProcess, FlapLink, SlowDisk, DelayLink], node: follower-1}
    - {fault: KillActor, node: follower-1, actor: raft, after: [600ms, 800ms, 1s]}
  - {node: follower-2}
# A follower lags when the nodes that are ahead of it fail.
- - {fault: [DelayLink, SlowDisk, HangDisk, CutLink], node: follower-1, after: 0s, duration: 3s}
  - {fault: [KillProcess, PowerOff, CutLink], node: leader, after: 2500ms}
  - [{fault: [KillProcess, PowerOff], node: follower-2, after: 2500ms}, {}]
# All nodes restart from their disks.
- - [{fault: [SlowDisk, HangDisk], node: any, count: all, after: 0s, duration: 2s}, {after: 0s}]
  - {fault: PowerOff, node: any, count: all, after: 1500ms, duration: 1s}
- - {}
  - {fault: KillProcess, node: any, count: all, after: 1500ms}
# Time limits count only while nothing else disturbs the cluster, so these outages are long and begin alone.
- - {fault: HangDisk, hosts: [deployment, replicaset, scheduler], after: 2s, duration: 11s}
  - {after: 12s}
- - {fault: PauseNode, hosts: [deployment, replicaset, scheduler], after: 2s, duration: 11s}
  - {after: 12s}
- - {fault: [CutLink, CutLink, PauseNode, PowerOff], workload: singleton, after: 2s, duration: 16s}
  - [{fault: [KillProcess, StopProcess, DriftClock, JumpClock], workload: singleton, after: [2500ms, 4s]}, {after: [8s, 17s]}]

# With --target, these replace the patterns above. `pods: target` stands for pods of the target, or for a node that runs one.
targetPatterns:
- [{fault: [DeletePod, EvictPod], pods: target, after: 0s}]
- [{fault: RollingRestart, pods: target, after: 0s}]
- [{fault: DrainNode, pods: target, after: 0s}]
- [&ofPod {fault: [KillPod, FreezePod, CutPodNetwork, DelayPodNetwork, FailDNS, StressCPU, StressMemory], pods: target}, *ofPod]
- [*ofPod, *ofPod, {}]
- [{fault: [SlowVolume, FillVolume, FailVolume], pods: target}, *ofPod]
# A member is away for longer than a failover takes, and then comes back. Redis Sentinel and Patroni wait for 30 s by default.
- [{fault: [FreezePod, CutPodNetwork], pods: target, after: 0s, duration: 45s}]
- [{fault: [PowerOff, PauseNode, CutLink], pods: target, after: 0s, duration: [20s, 45s]}]
# A second fault meets the failover.
- - {fault: [FreezePod, CutPodNetwork], pods: target, after: 0s, duration: 15s}
  - {fault: [KillPod, DeletePod, EvictPod], pods: target, after: [3s, 6s, 10s]}
- [{fault: [PowerOff, CutLink], pods: target}, *ofPod]
- [{fault: PowerOff, node: any, count: all, after: 0s, duration: 1s}]

# The values of fields, as FIELD, TYPE.FIELD or target.FIELD. Optional fields are drawn only if the pattern leaves the type open.
values:
  after: [0s, 0s, 100ms, 300ms, 600ms, 1s, 1500ms]
  duration: [1s, 2s, 2s, 3s, 4s]
  target.duration: [2s, 5s, 10s]
  # These three end as soon as the pods are replaced.
  DeletePod.duration: [1m]
  EvictPod.duration: [1m]
  RollingRestart.duration: [1m]
  DrainNode.duration: [10s, 20s]
  SpinActor.duration: [500ms, 1s]
  delay: [20ms, 100ms, 300ms, 1s]
  percent: [10, 30, 60]
  # Nothing restarts a killed containerd on some machines.
  KillProcess.process: [guard]
  StopProcess.process: [guard, containerd]
  peers: [leader, follower]
  direction: [Incoming, Outgoing]
  period: [400ms, 1s]
  offset: [-5m, -30s, 30s, 5m]
  # Lease-bound pods rely on clocks that do not run too fast.
  driftPercent: [-90, -50, -10, 1]
  memory: [16Mi]

# The messages that the workload causes, by the kind of their receiver.
messages:
  RaftActor: [PeerMessage, Submit, ReadIndex, Tick, LogSaved, EntriesApplied]
  ProposerActor: [Propose, Outcomes, SubmitGathered]
  ControllerActor: [Changed, Reconciled, UnitEnded]
  SchedulerActor: [Changed]
  AgentActor: [Changed]
  WatchActor: [Changed, OpenWatch]
  RequestActor: [DoRead, DoWrite]
