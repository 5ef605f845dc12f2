# Transactions and their encoding, and the storage of Raft's log in an engine.
shoal_module(log PURE
             LINKS base raft raft_codec engine log_format feature_level
             EXTERNAL xxhash fmt
             TEST_LINKS rocks_engine)
shoal_subfolders()
