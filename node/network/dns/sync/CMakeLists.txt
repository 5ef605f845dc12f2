# Supervises shoal-dns, and sends it the names and the settings of the cluster.
shoal_module(dns_sync
             LINKS dns_records dns_control dns_settings node_child node_sync network_kernel metrics process_runtime services)
