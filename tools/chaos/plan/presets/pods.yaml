# Faults of the run's own pods, and of the container runtime.
steps:
- {fault: KillPod, workload: web, duration: 35s}
- {fault: FreezePod, workload: web, duration: 2s}
- {fault: CutPodNetwork, workload: web, duration: 2s}
- {fault: StressCPU, workload: web, duration: 2s}
- {fault: StressMemory, workload: web, memory: 16Mi, duration: 2s}
- {fault: FailDNS, workload: web, duration: 3s}
- {fault: KillPod, workload: singleton, duration: 35s}
- {fault: StopProcess, process: containerd, duration: 2s}
- {fault: FreezePod, workload: singleton, duration: 2s}
