# Saves and restores the volumes and the pushed images of a node, and serves the workers that do so.
shoal_module(volume_backups
             LINKS volume_backup_rules backup_protocol message_json backup_job agent_volumes node_sync node_images
               cluster metrics logging tls
             MESSAGES volume_backups.capnp)
