# Runs actors under supervisors on CAF's scheduler.
shoal_module(supervision LINKS supervision_rules tap services actor base EXTERNAL caf
             MESSAGES supervision.capnp TEST_MESSAGES supervision_test.capnp)
add_subdirectory(rules)
