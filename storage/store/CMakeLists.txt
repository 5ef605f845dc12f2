# The replicated state machine (pure), and its disk side over the engine's seam.
shoal_module(store PURE
             LINKS base planted log feature_level engine
             EXTERNAL xxhash fmt
             TEST_LINKS golden rocks_engine engine_measured)
shoal_subfolders()
