# The replicated state machine, and the code that saves its state in an engine.
shoal_module(store PURE
             LINKS base planted log feature_level engine
             EXTERNAL xxhash fmt
             TEST_LINKS golden rocks_engine engine_measured)
shoal_subfolders()
