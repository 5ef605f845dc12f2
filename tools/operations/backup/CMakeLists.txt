# The output and the decisions of `shoal backup` and `shoal volume`, and the lines about backups in `shoal status`. Pure.
shoal_module(backup_overview PURE LINKS backup_rules volume_backup_rules message_json base json kinds values walk
               replicated_volume replicated_rules
             EXTERNAL fmt
             TEST_LINKS controllers_testing golden)
