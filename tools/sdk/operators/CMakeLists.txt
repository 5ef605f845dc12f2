# Every folder here that has a CMakeLists.txt is a module (or a folder of modules).
shoal_subfolders()
