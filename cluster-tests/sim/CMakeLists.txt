# The simulator: it runs a whole cluster in one thread, and a seed determines the run.
# With jemalloc, as in shoald, a seed takes a quarter less time.
shoal_program(sim SOURCES sim_main.cpp LINKS sim_harness EXTERNAL options jemalloc)
add_test(NAME sim_encoded_messages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/same_when_encoded $<TARGET_FILE:sim>)
if(NOT SHOAL_PLANTED_BUGS)
  add_test(NAME no_planted_bug
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/no_planted_bug
                   ${PROJECT_SOURCE_DIR}/storage/planted/planted.hpp $<TARGET_FILE:sim>)
  add_test(NAME no_planted_bug_in_what_ships
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/no_planted_bug
                   ${PROJECT_SOURCE_DIR}/storage/planted/planted.hpp $<TARGET_FILE:shoald>
                   $<TARGET_FILE:shoal> $<TARGET_FILE:shoal-guard> $<TARGET_FILE:shoal-shim>)
endif()
shoal_subfolders()
