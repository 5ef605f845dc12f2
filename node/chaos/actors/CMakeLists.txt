# The faults of actors and of their messages.
shoal_module(actor_faults LINKS faults supervision replica kinds base EXTERNAL fmt)
