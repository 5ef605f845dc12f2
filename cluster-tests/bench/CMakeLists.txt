# Benchmarks: programs run by hand, never by ctest. store_load is the client of bench/store.
shoal_module(store_load LINKS base link log cluster_admin EXTERNAL nghttp2)
shoal_program(shoal-store-load ON_DEMAND SOURCES store_load_main.cpp LINKS store_load)
shoal_subfolders()
