# The seam to the disk and its model in memory; RocksDB itself is one folder below.
shoal_module(engine PURE LINKS base TEST_LINKS rocks_engine)
shoal_subfolders()
