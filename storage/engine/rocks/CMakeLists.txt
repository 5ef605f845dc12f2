# The engine on RocksDB.
shoal_module(rocks_engine LINKS engine disk_pressure planted EXTERNAL rocksdb)
