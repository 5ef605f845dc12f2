# Replicated volumes on real Ceph.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME storage_backups COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/backups_test.py $<TARGET_FILE:shoal>)
set_tests_properties(storage_backups PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE)
shoal_long_tests(storage_backups)
add_test(NAME storage_pool COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/pool_test.py $<TARGET_FILE:shoal>)
add_test(NAME storage_claims COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/claims_test.py $<TARGET_FILE:shoal>)
add_test(NAME storage_failover COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --trials 9 --programs $<TARGET_FILE_DIR:shoald>)
add_test(NAME storage_sick_disks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --trials 4 --programs $<TARGET_FILE_DIR:shoald>
         --fault hung-disk-of-checker --fault crawling-disk-of-other --fault all-disks-crawl --fault damaged-disk)
set_tests_properties(storage_claims storage_pool storage_failover storage_sick_disks PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE)
shoal_long_tests(storage_claims storage_pool storage_failover storage_sick_disks)
