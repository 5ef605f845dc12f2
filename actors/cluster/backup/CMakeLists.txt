# Scheduled backups: their rules, and the client of S3. node/operations/backup carries them out.
shoal_subfolders()
