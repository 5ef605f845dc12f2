# The sessions of external controllers: the endpoint, one actor for each connection, and the actor that chooses the
# active replica and writes the status of Controllers.
shoal_module(external_sessions
             LINKS session_rules decision controller_protocol controller_runner controller_table apiserver http_server
               replica supervision services mail logging metrics
             MESSAGES sessions.capnp TEST_LINKS controllers_testing)
add_subdirectory(rules)
