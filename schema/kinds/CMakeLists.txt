# The API's kinds: structs and tables that the schema compiler makes from the .capnp files here.
include(${PROJECT_SOURCE_DIR}/tools/dev/cmake/shoal_kinds.cmake)
shoal_kinds(generated)
shoal_module(kinds PURE SOURCES ${generated} LINKS base values descriptor walk json custom pkix oci TEST_LINKS golden yaml)
shoal_subfolders()
