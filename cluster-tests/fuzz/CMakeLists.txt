# Fuzzers for all parsers of outside bytes (docs/how-to/fuzzing.md). `tools/test --long` runs their seeds.
# Only `run` builds fuzz-engine, which has sanitizers and coverage.

# fuzz-engine compiles these modules and sources again, and takes all other code from the ordinary libraries.
set(parsers base json values descriptor walk message mail protobuf yaml patch apply cel custom oci pkix raft_codec log store
            archive request auth tls http_server http_client grpc api_streams link dns runtime shim_protocol
            controller_protocol)
set(sources actors/api/oidc/authentication_config.cpp
            actors/api/oidc/user_of_claims.cpp actors/api/rest/body.cpp
            actors/api/rest/continue_token.cpp actors/cluster/rules/join_token.cpp
            actors/controllers/autoscaler/adapter_metrics.cpp actors/controllers/cronjob/cron_times.cpp
            actors/routing/http_route.cpp actors/routing/route.cpp actors/api/writes/webhook/review.cpp
            node/network/ingress/acme/order.cpp node/runtime/cri/messages/responses.cpp cluster-tests/fuzz/canary_fuzz.cpp
            tools/chaos/plan/fault_template.cpp tools/chaos/plan/fields.cpp tools/chaos/plan/game_day.cpp
            tools/chaos/run/packed_list.cpp tools/chaos/run/read_run.cpp)
set(their_modules oidc rest cluster_rules autoscaler_controller cronjob_controller routing webhook acme
                  dns_records cri_messages chaos_plan chaos_verdict)

shoal_module(fuzzers LINKS ${parsers} ${their_modules} apiserver cluster_admin feed_protocol node_writes golden chaos_verdict_testing
             EXTERNAL asio xxhash)
shoal_program(fuzz-seeds ON_DEMAND SOURCES seeds_main.cpp LINKS fuzzers)
set_property(GLOBAL PROPERTY SHOAL_LAYER_fuzzers tools)  # the table includes parsers of the command-line tool
set_property(GLOBAL PROPERTY SHOAL_LAYER_fuzz-seeds tools)
add_library(fuzz_hooks OBJECT EXCLUDE_FROM_ALL engine_main.cpp)
add_dependencies(on_demand_programs fuzz_hooks)
target_precompile_headers(fuzz_hooks REUSE_FROM standard_headers)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME fuzz_seeds COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/run_test.py
                                 $<TARGET_FILE_DIR:fuzz-seeds>)
shoal_long_tests(fuzz_seeds)

list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/)
foreach(module IN LISTS parsers)
  get_target_property(files ${module} SHOAL_SOURCES)
  list(FILTER files EXCLUDE REGEX "^${PROJECT_BINARY_DIR}/")
  list(APPEND sources ${files})
endforeach()
separate_arguments(sanitizers UNIX_COMMAND "${CMAKE_CXX_FLAGS_ASAN}")
add_library(sanitized_parsers OBJECT EXCLUDE_FROM_ALL ${sources})
# Editors use the ordinary commands of these sources. The canary needs a target for that.
set_target_properties(sanitized_parsers PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
add_library(canary_for_editors OBJECT EXCLUDE_FROM_ALL canary_fuzz.cpp)
target_precompile_headers(sanitized_parsers PRIVATE ${SHOAL_STANDARD_HEADERS})
target_compile_options(sanitized_parsers PRIVATE ${sanitizers} -O1 -U_FORTIFY_SOURCE -fno-sanitize-recover=all
                                                 -fsanitize-coverage=trace-pc,trace-cmp)
target_link_libraries(sanitized_parsers PRIVATE ${parsers} ${their_modules})

# The linker takes the first definition of a function. Without PIE, coverage has the same addresses in each run.
add_executable(fuzz-engine EXCLUDE_FROM_ALL $<TARGET_OBJECTS:sanitized_parsers> $<TARGET_OBJECTS:fuzz_hooks>)
target_link_directories(fuzz-engine PRIVATE /usr/lib/llvm-19/lib)
target_link_libraries(fuzz-engine PRIVATE fuzzers Fuzzer)
target_link_options(fuzz-engine PRIVATE -fsanitize=address,undefined -static-libasan -static-libubsan -no-pie
                                        -Wl,--wrap=__sanitizer_cov_trace_pc,--allow-multiple-definition)
set_target_properties(fuzz-engine PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
