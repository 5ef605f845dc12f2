# The programs etcd and kube-apiserver for test environments. They are small and static, because a test environment
# starts each of them twice, the first time for its help text. tools/envtest completes their folder.
shoal_module(kubebuilder_assets LINKS base)
set(base ${PROJECT_SOURCE_DIR}/schema/base)
set(shared api_server.cpp api_server_flags.cpp flags.cpp plain_http.cpp program.cpp ${base}/status.cpp ${base}/check.cpp)
shoal_program(etcd SMALL SOURCES etcd_main.cpp ${shared})
shoal_program(kube-apiserver SMALL SOURCES kube_apiserver_main.cpp ${shared})
set_target_properties(etcd kube-apiserver PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/envtest)
