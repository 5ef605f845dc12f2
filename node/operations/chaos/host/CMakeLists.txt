# The faults that touch the machine: those of processes, links and pods.
shoal_module(host_faults
             LINKS spawn faults fault_packets guard_page watchdog link network_kernel cluster_rules objects agent_lifecycle
               shim_host process_runtime
             EXTERNAL fmt)
shoal_program(shoal-stress SMALL SOURCES stress_main.cpp ../../../guard/process_id.cpp)
shoal_program(shoal-volume-fault SMALL SOURCES volume_fault_main.cpp ../../../guard/process_id.cpp)
shoal_subfolders()
