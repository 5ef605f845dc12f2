# The decisions about backups of volumes: those of a broker, of a node's Syncs, and of a job. Pure.
shoal_module(volume_backup_rules PURE LINKS backup_protocol backup_rules message_json persistent_volume controllers objects
               kinds base json values replicated_rules
             EXTERNAL fmt libcrypto
             TEST_LINKS controllers_testing golden)
