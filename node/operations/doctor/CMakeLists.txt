# Keeps a node working on a machine that is not clean, and reports what it cannot repair.
shoal_module(doctor
             LINKS doctor_machine doctor_rules network network_firewall network_probe node_sync logging)
shoal_subfolders()
