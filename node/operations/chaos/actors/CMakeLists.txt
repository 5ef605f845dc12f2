# The faults of actors and of their messages.
file(GLOB schemas CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/schema/messages/*.capnp)
list(FILTER schemas EXCLUDE REGEX "_test[.]capnp$")
set(table ${CMAKE_CURRENT_BINARY_DIR}/declared_messages.cpp)
set(script ${CMAKE_CURRENT_SOURCE_DIR}/declared_messages.cmake)
add_custom_command(OUTPUT ${table} DEPENDS ${schemas} ${script} VERBATIM
                   COMMAND ${CMAKE_COMMAND} "-DSCHEMAS=${schemas}" -DOUTPUT=${table} -P ${script})
shoal_module(actor_faults SOURCES ${table} LINKS faults supervision replica kinds base EXTERNAL fmt)
