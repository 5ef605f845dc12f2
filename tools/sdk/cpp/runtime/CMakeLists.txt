# Runs a controller of the public interface as a program: the connection, the session, and threads for reconciles and
# long-lived actors.
shoal_module(sdk_runtime LINKS base json values walk mail controller_protocol controller_sdk Threads::Threads EXTERNAL openssl)
target_compile_definitions(libsdk_runtime PRIVATE SHOAL_SDK_VERSION="${PROJECT_VERSION}")
shoal_add_schema(${SHOAL_TESTS} runtime_test.capnp)
shoal_add_schema(${SHOAL_TESTS} ../../testdata/everything.capnp)
shoal_add_schema(${SHOAL_TESTS} ../../testdata/versions.capnp)
# For the preset "editor".
get_target_property(headers ${SHOAL_TESTS} SOURCES)
add_custom_target(sdk_test_schemas DEPENDS ${headers})
