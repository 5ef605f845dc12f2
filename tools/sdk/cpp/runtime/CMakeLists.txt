# Runs a controller of the public interface as a program: the connection, the session, and threads for reconciles and
# long-lived actors.
shoal_module(sdk_runtime LINKS base json values mail controller_protocol controller_sdk Threads::Threads EXTERNAL openssl)
target_compile_definitions(sdk_runtime PRIVATE SHOAL_SDK_VERSION="${PROJECT_VERSION}")
shoal_add_schema(sdk_runtime_test runtime_test.capnp)
shoal_add_schema(sdk_runtime_test ../../testdata/everything.capnp)
