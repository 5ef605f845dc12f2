# Real processes: local clusters, kills, partitions in network namespaces.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME local_cluster COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/local_cluster_test.py
                                    $<TARGET_FILE:shoal>)
set_tests_properties(local_cluster PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
add_test(NAME kill_every_actor
         COMMAND ${Python3_EXECUTABLE} -B kill_every_actor.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(kill_every_actor PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
foreach(story api_address chaos_application chaos_run databases workers fencing fresh_cluster host_faults push short_cut)
  add_test(NAME ${story} COMMAND ${Python3_EXECUTABLE} -B ${story}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${story} PROPERTIES TIMEOUT 900)
endforeach()
foreach(topic ingress ingress_acme ingress_annotations network volumes)
  add_test(NAME ${topic} COMMAND ${Python3_EXECUTABLE} -B ${topic}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${topic} PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
endforeach()
add_test(NAME unclean_machines COMMAND ${Python3_EXECUTABLE} -B unclean_machines_test.py $<TARGET_FILE:shoal> Handled
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(unclean_machines PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
add_test(NAME encryption COMMAND ${Python3_EXECUTABLE} -B encryption_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(encryption PROPERTIES TIMEOUT 1200 RUN_SERIAL TRUE)
add_test(NAME status COMMAND ${Python3_EXECUTABLE} -B status_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(status PROPERTIES TIMEOUT 1200)
add_test(NAME bad_input
         COMMAND ${Python3_EXECUTABLE} -B bad_input_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(bad_input PROPERTIES TIMEOUT 600 RUN_SERIAL TRUE)
add_test(NAME wiped_node
         COMMAND ${Python3_EXECUTABLE} -B wiped_node_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(wiped_node PROPERTIES TIMEOUT 600)
add_test(NAME webhooks
         COMMAND ${Python3_EXECUTABLE} -B webhooks_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(webhooks PROPERTIES TIMEOUT 600)
# Only Debian's own interpreter finds the package python3-websocket.
add_test(NAME websocket
         COMMAND /usr/bin/python3 -B websocket_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(websocket PROPERTIES TIMEOUT 600)
add_test(NAME identities
         COMMAND ${Python3_EXECUTABLE} -B identities_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(identities PROPERTIES TIMEOUT 600)
foreach(story costly_requests fairness front_proxy hostile_clients)
  add_test(NAME ${story} COMMAND ${Python3_EXECUTABLE} -B ${story}_test.py $<TARGET_FILE:shoald>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${story} PROPERTIES TIMEOUT 600)
endforeach()
add_test(NAME node_flags
         COMMAND ${Python3_EXECUTABLE} -B node_flags_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(node_flags PROPERTIES TIMEOUT 600)
add_test(NAME witness
         COMMAND ${Python3_EXECUTABLE} -B witness_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(witness PROPERTIES TIMEOUT 600)
add_test(NAME poisoned_entry
         COMMAND ${Python3_EXECUTABLE} -B poisoned_entry_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(poisoned_entry PROPERTIES TIMEOUT 600)
add_test(NAME upgrade
         COMMAND ${Python3_EXECUTABLE} -B upgrade_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(upgrade PROPERTIES TIMEOUT 600)
add_test(NAME secrets_at_rest
         COMMAND ${Python3_EXECUTABLE} -B secrets_at_rest_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(secrets_at_rest PROPERTIES TIMEOUT 600)
add_library(false_clock MODULE false_clock.cpp)
target_compile_options(false_clock PRIVATE -fno-sanitize=all)  # it must not load a second runtime into shoald
target_link_options(false_clock PRIVATE -fno-sanitize=all)
foreach(story adapter_metrics faults logs looking_inside promotion proxy quarantine metrics_api raft_status recover snapshot harsh_places replicas removed_node rotation stale_replica moved_nodes clocks first_year released_data disk_space external_addresses joining)
  add_test(NAME ${story}
           COMMAND ${Python3_EXECUTABLE} -B ${story}_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${story} PROPERTIES TIMEOUT 600)
endforeach()
set_tests_properties(external_addresses PROPERTIES TIMEOUT 1200)
# Compactions that get no processor fall behind the writes, and fill the small disks of this test.
set_tests_properties(disk_space PROPERTIES RUN_SERIAL TRUE)
add_test(NAME root_on_worker
         COMMAND ${Python3_EXECUTABLE} -B root_on_worker_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(root_on_worker PROPERTIES TIMEOUT 600)
add_test(NAME access COMMAND ${Python3_EXECUTABLE} -B access_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(access PROPERTIES TIMEOUT 600)
set_tests_properties(harsh_places clocks first_year released_data PROPERTIES ENVIRONMENT FALSE_CLOCK=$<TARGET_FILE:false_clock>)
# With `tools/test --clients`: 10,000 Jobs.
add_test(NAME many_jobs CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B many_jobs_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(many_jobs PROPERTIES TIMEOUT 1800)
add_test(NAME backup COMMAND ${Python3_EXECUTABLE} -B backup_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal> Nodes Space
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME backup_s3 CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B backup_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal> Bucket
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME volume_backup COMMAND ${Python3_EXECUTABLE} -B volume_backup_test.py $<TARGET_FILE:shoal> SmallServer
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME volume_backup_s3 CONFIGURATIONS Clients
         COMMAND ${Python3_EXECUTABLE} -B volume_backup_test.py $<TARGET_FILE:shoal> RealServer
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(volume_backup volume_backup_s3 PROPERTIES TIMEOUT 1800 RUN_SERIAL TRUE)
set_tests_properties(backup backup_s3 PROPERTIES TIMEOUT 900)
add_test(NAME scrub
         COMMAND ${Python3_EXECUTABLE} -B scrub_test.py $<TARGET_FILE:shoald>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(scrub PROPERTIES TIMEOUT 600)
add_test(NAME wan COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/wan_test.py)
add_test(NAME soak_trend COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/soak_trend_test.py)
add_test(NAME soak COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/soak --minutes 3 --name soak-test
                           --programs $<TARGET_FILE_DIR:shoald>)
# COST: the longest tests start first, so that nothing has to wait for them at the end.
set_tests_properties(soak PROPERTIES TIMEOUT 1200 COST 180)
shoal_subfolders()

set_tests_properties(databases fresh_cluster PROPERTIES TIMEOUT 2400 RUN_SERIAL TRUE)
shoal_long_tests(access adapter_metrics api_address backup bad_input chaos_application chaos_run clocks costly_requests databases disk_space
                 external_addresses fencing encryption first_year fresh_cluster harsh_places host_faults hostile_clients
                 ingress ingress_acme ingress_annotations joining
                 kill_every_actor local_cluster metrics_api moved_nodes network node_flags push quarantine raft_status
                 recover removed_node rotation scrub short_cut snapshot soak status unclean_machines volume_backup volumes)
set(python ${Python3_EXECUTABLE} -B)
shoal_sample_test(encryption COMMAND ${python} encryption_test.py $<TARGET_FILE:shoal> Switch)
shoal_sample_test(joining COMMAND ${python} joining_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal> DeletedNode)
shoal_sample_test(status COMMAND ${python} status_test.py $<TARGET_FILE:shoal> Status.test_containerd_hangs)
shoal_sample_test(external_addresses COMMAND ${python} external_addresses_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal> Told)
shoal_sample_test(access COMMAND ${python} access_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
                  Tokens.test_expired_revoked_and_rotated_tokens_are_refused Commands.test_other_users_are_refused)
shoal_sample_test(backup COMMAND ${python} backup_test.py $<TARGET_FILE:shoald> $<TARGET_FILE:shoal>
                  Nodes.test_a_backup_of_any_node_survives_the_loss_of_all_machines)
shoal_sample_test(chaos_run COMMAND ${python} chaos_run_test.py $<TARGET_FILE:shoal>
                  ChaosRun.test_1_a_run_is_judged_and_can_be_checked_again)
shoal_sample_test(fresh_cluster COMMAND ${python} fresh_cluster_test.py $<TARGET_FILE:shoal>
                  FreshCluster.test_mistakes_are_found_before_a_cluster_starts
                  FreshCluster.test_graceful_faults_hold_for_an_application_from_an_archive)
shoal_sample_test(hostile_clients COMMAND ${python} hostile_clients_test.py $<TARGET_FILE:shoald>
                  HostileClientsTest.test_anonymous_clients_that_never_finish_their_bodies
                  HostileClientsTest.test_deep_nesting HostileClientsTest.test_small_bodies_that_expand)
