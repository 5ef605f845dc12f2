# shoal: the command-line tool. shoal_main.cpp holds the table of its commands. Each subfolder is a program that shoal
# starts for some of them.
shoal_module(cli
             LINKS base doctor_machine api_settings rolling_upgrade advice observe tap api_client local_cluster link archive recovery
                   backup_overview backup_s3 support_bundle remote tls cluster cluster_admin cluster_rules log json values yaml ui
                   installer push deploy pool_overview cluster_health network_probe
             EXTERNAL options fmt)
shoal_program(shoal SOURCES shoal_main.cpp LINKS cli)
add_custom_target(commit BYPRODUCTS ${PROJECT_BINARY_DIR}/commit.c COMMENT "Checking the commit" VERBATIM
                  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DOUT=${PROJECT_BINARY_DIR} -DVERSION=${PROJECT_VERSION}
                          -P ${PROJECT_SOURCE_DIR}/tools/dev/cmake/commit.cmake)
add_library(commit_text OBJECT ${PROJECT_BINARY_DIR}/commit.c)
set_target_properties(commit_text PROPERTIES COMPILE_OPTIONS "")  # ours are for C++
target_link_libraries(shoal PRIVATE commit_text)
shoal_subfolders()

# shoal and the programs of the subfolders.
add_custom_target(shoal_commands)
get_directory_property(folders SUBDIRECTORIES)
foreach(folder ${CMAKE_CURRENT_SOURCE_DIR} ${folders})
  get_directory_property(programs DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  list(FILTER programs INCLUDE REGEX "^shoal(-|$)")
  add_dependencies(shoal_commands ${programs})
endforeach()
