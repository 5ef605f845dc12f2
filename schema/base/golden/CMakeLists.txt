# Runs tests that are written as text files.
shoal_module(golden)
add_library(test_main OBJECT EXCLUDE_FROM_ALL tests_main.cpp)
target_link_libraries(test_main PRIVATE GTest::gtest)
target_precompile_headers(test_main REUSE_FROM test_headers)
