# The base library: results, identifiers, time, bytes, text, files, and the interfaces that the simulator replaces.
shoal_module(base PURE EXTERNAL fmt libcrypto)
configure_file(version.hpp.in ${PROJECT_BINARY_DIR}/generated/schema/base/version.hpp @ONLY)
shoal_subfolders()
