# The settings of backups, and the decisions when to make, upload and delete one. Pure.
shoal_module(backup_rules PURE LINKS base json values EXTERNAL fmt)
