# Faults of actors and of their messages. A fault needs evidence, so the targets are actors that the workload keeps busy.
# A kill ends as soon as its target works again. Its duration exceeds the time in which the target must return.
steps:
- {fault: KillActor, actor: raft, duration: 35s}
# The proposer sends a transaction again if its result is lost. It must still take effect only once.
- {fault: DropMessages, actor: proposer, message: Outcomes, duration: 2s}
- {fault: KillActor, hosts: scheduler, actor: scheduler, duration: 35s}
- {fault: SuspendActor, hosts: deployment, actor: controllers/deployment/shard-*, duration: 2s}
# These two are left out unless an external controller runs, and has long-lived actors.
- {fault: KillActor, actor: controllers/*/shard-0, kind: ExternalControllerActor, duration: 35s}
- {fault: KillActor, actor: controllers/**, kind: ProxyActor, duration: 35s}
- {fault: KillActor, actor: proposer, moment: {handling: Propose}, duration: 35s}
- {fault: SlowActor, actor: api/watches, delay: 50ms, duration: 2s}
- {fault: KillActor, hosts: deployment, actor: controllers/deployment/shard-*, moment: {beforeWrite: 3}, duration: 35s}
- {fault: DuplicateMessages, node: leader, actor: raft, message: Submit, duration: 2s}
- {fault: KillActor, actor: [api/requests-*, api/watches, api/listener], duration: 35s}
- {fault: SpinActor, actor: proposer, duration: 1s}
- {fault: KillActor, actor: [agent, registrar, cluster/members, cluster/placement, cluster/watch], duration: 35s}
- {fault: DelayMessages, actor: proposer, message: Propose, delay: 200ms, percent: 50, duration: 2s}
- {fault: KillActor, actor: [links/*, peer-listener], duration: 35s}
- {fault: CrashProcess, actor: proposer, moment: {handling: Propose}, duration: 35s}
- {fault: KillActor, hosts: replicaset, actor: controllers/replicaset/shard-*, duration: 35s}
- {fault: KillActor, hosts: endpointslice, actor: controllers/endpointslice/shard-*, duration: 35s}
