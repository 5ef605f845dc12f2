# Typed access to stored objects, and plans of what to write: what controllers, the scheduler, the agent
# and the API server share. Pure.
shoal_module(objects PURE LINKS mail base descriptor kinds custom_kinds message walk store
             MESSAGES quarantine_record.capnp report.capnp)
shoal_subfolders()
