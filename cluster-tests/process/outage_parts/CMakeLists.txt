# The client of cluster-tests/process/outage.
shoal_program(outage-writer ON_DEMAND SOURCES writer_main.cpp blocking_connection.cpp LINKS base EXTERNAL openssl fmt)
