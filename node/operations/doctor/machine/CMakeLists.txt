# Examines this machine for `shoal doctor` and for the node.
shoal_module(doctor_machine
             LINKS cri_runtime doctor_rules options network_kernel network_firewall network_probe EXTERNAL fmt)
