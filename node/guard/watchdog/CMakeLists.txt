# shoald's side of its guard: what it notes for it, and what it does when the guard is gone.
shoal_module(watchdog LINKS base actor guard_page supervision tasks process_runtime EXTERNAL fmt
             MESSAGES watchdog.capnp)
