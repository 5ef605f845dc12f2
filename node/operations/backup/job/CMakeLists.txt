# The program that saves, test-restores and uploads one backup, and the code that runs it in shoald.
shoal_module(backup_job LINKS spawn base json backup_protocol message_json backup_rules keys sealing tls)
shoal_program(shoal-backup SOURCES backup_main.cpp LINKS backup_job backup_s3 backup_restic state_backup_rules recovery)
