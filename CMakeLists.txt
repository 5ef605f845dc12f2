cmake_minimum_required(VERSION 3.25...4.4)
project(shoal VERSION 0.2.0 LANGUAGES C CXX)

# What is built, from left to right: a folder links only what stands to its left (tools/dev/cmake/shoal.cmake).
include(tools/dev/cmake/shoal.cmake)

enable_testing()
add_subdirectory(schema)
add_subdirectory(storage)
add_subdirectory(actors)
add_subdirectory(node)
add_subdirectory(cluster-tests)
add_subdirectory(tools)
shoal_finish()
