# The part of shoal-backup that runs restic for one order. shoald does not link it.
shoal_module(backup_restic LINKS volume_backup_rules backup_protocol backup_s3 http_server spawn base json values ceph_messages
             EXTERNAL fmt)
