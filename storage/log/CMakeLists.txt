# The log's values and their encoding, and raft's log on an engine.
shoal_module(log PURE
             LINKS base raft raft_codec engine log_format feature_level
             EXTERNAL xxhash fmt
             TEST_LINKS rocks_engine)
shoal_subfolders()
