# Typed access to stored objects, and plans of writes. Controllers, the scheduler, the agent and the
# API server use them. Pure.
shoal_module(objects PURE LINKS mail base descriptor kinds custom_kinds message walk store
             MESSAGES quarantine_record.capnp report.capnp)
shoal_subfolders()
