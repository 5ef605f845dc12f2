# Repairs conflicts between a node and other software on its machine, and reports those that it
# cannot repair.
shoal_module(doctor
             LINKS doctor_machine doctor_rules network network_firewall network_probe network_tunnel node_sync logging)
shoal_subfolders()
