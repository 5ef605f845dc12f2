# The interface of a key-value store, and an implementation in memory. RocksDB is in rocks/.
shoal_module(engine PURE LINKS base TEST_LINKS rocks_engine)
shoal_subfolders()
