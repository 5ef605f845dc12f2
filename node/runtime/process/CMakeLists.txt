# The tests start the shim of this build, with root privileges if they have them.
shoal_module(process_runtime LINKS spawn runtime_driver runtime_logs shim_host)
add_dependencies(${SHOAL_TESTS} shoal-shim)
target_compile_definitions(${SHOAL_TESTS} PRIVATE SHOAL_SHIM="$<TARGET_FILE:shoal-shim>")
