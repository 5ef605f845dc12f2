# The part of shoald that records its activity for the guard, and replaces a guard that has died.
shoal_module(watchdog LINKS base actor guard_page supervision tasks process_runtime EXTERNAL fmt
             MESSAGES watchdog.capnp)
