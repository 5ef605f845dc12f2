# The output and the decisions of `shoal backup`, and the lines about backups in `shoal status`. Pure.
shoal_module(backup_overview PURE LINKS backup_rules base json kinds values EXTERNAL fmt)
