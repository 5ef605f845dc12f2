# shoald, and the other programs that run on a node. README.md lists the folders.
shoal_subfolders()

# One program, the same on every node.
shoal_program(shoald SOURCES main.cpp heap.cpp LINKS node_daemon options watchdog logging planted EXTERNAL jemalloc)
add_dependencies(shoald shoal-dns shoal-guard shoal-pause shoal-shim shoal-stress shoal-volume-fault shoal-backup shoal-ceph)
