# The client of cluster-tests/process/outage.
shoal_program(outage-writer SOURCES writer_main.cpp wire.cpp LINKS base EXTERNAL openssl fmt)
