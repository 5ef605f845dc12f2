# The messages that brokers, nodes and shoal-backup exchange, and the stored state of a repository. Pure.
shoal_module(backup_protocol PURE LINKS backup_rules base json mail message_json
             MESSAGES backup_orders.capnp backup_repository.capnp backup_tasks.capnp)
