# shoald and its guard share this library. The guard itself is small and static, and links no other module.
shoal_module(guard_page LINKS base)
shoal_program(shoal-guard SMALL SOURCES guard_main.cpp page.cpp decide.cpp fence.cpp lease_table.cpp memory_folder.cpp
                                        blame.cpp thread_usage.cpp work_table.cpp fault_table.cpp process_id.cpp)
add_executable(guard-child guard_child_main.cpp)
target_link_libraries(guard-child PRIVATE guard_page)
add_dependencies(${SHOAL_TESTS} shoal-guard guard-child)
target_compile_definitions(${SHOAL_TESTS} PRIVATE SHOAL_GUARD="$<TARGET_FILE:shoal-guard>"
                                                   GUARD_CHILD="$<TARGET_FILE:guard-child>")
shoal_subfolders()
