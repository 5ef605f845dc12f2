# Replicated volumes on real Ceph.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME storage_pool COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pool_test.py $<TARGET_FILE:shoal>)
add_test(NAME storage_claims COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/claims_test.py $<TARGET_FILE:shoal>)
add_test(NAME storage_failover COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --trials 9 --programs $<TARGET_FILE_DIR:shoald>)
set_tests_properties(storage_claims storage_pool storage_failover PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE)
shoal_long_tests(storage_claims storage_pool storage_failover)
