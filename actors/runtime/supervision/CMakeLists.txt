# Runs actors under supervisors on CAF's scheduler.
shoal_module(supervision LINKS supervision_rules services actor base EXTERNAL caf)
add_subdirectory(rules)
