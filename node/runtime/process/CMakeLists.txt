# The tests start the shim of this build, with root privileges if they have them.
shoal_module(process_runtime LINKS spawn runtime_driver runtime_logs shim_host)
if(TARGET process_runtime_test)
  add_dependencies(process_runtime_test shoal-shim)
  target_compile_definitions(process_runtime_test PRIVATE SHOAL_SHIM="$<TARGET_FILE:shoal-shim>")
endif()
