# Backups, and the start of a new cluster epoch from a backup or from the disk of a surviving node.
shoal_module(recovery
             LINKS base cluster cluster_rules keys link tls archive replica store log raft rocks_engine
               engine_discarding data_directory sealing
             EXTERNAL fmt)
