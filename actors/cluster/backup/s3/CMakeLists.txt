# Keeps backups in a bucket of S3. shoald does not link it.
shoal_module(backup_s3 LINKS base backup_rules EXTERNAL libcrypto fmt curl)
