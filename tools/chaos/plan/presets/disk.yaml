# Faults of disks.
steps:
# The controllers of the node must move to other nodes. Until then, the node answers from a replica that stands still.
- {fault: HangDisk, hosts: deployment, duration: 12s}
- {fault: SlowDisk, node: leader, delay: 30ms, duration: 3s}
- {fault: FillDisk, node: follower, duration: 3s}
- {fault: FailDisk, node: follower, duration: 2s}
- {fault: HangDisk, node: leader, duration: 5s}
- {fault: SlowDisk, node: follower, delay: 300ms, duration: 4s}
- {fault: FailDisk, node: leader, duration: 2s}
