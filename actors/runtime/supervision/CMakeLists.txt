# Runs actors under supervisors on CAF's scheduler.
shoal_module(supervision LINKS supervision_rules actor base EXTERNAL caf)
add_subdirectory(rules)
