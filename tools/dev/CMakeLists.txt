# Tools for shoal's developers: CMake modules, the rules of tools/tidy, the documentation site, and the importer of kinds.
shoal_subfolders()
