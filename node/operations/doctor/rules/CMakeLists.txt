# Decides what is wrong with a machine, and how to fix it. Pure.
shoal_module(doctor_rules PURE LINKS base cri_messages network_rules firewall_rules EXTERNAL fmt)
