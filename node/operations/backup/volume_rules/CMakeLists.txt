# Decides which volumes are saved and restored, and what a node may do in the bucket. Pure.
shoal_module(volume_backup_rules PURE LINKS backup_rules persistent_volume controllers objects kinds base json values
               replicated_rules
             EXTERNAL fmt libcrypto
             TEST_LINKS controllers_testing)
