# The library that HAProxy loads first. shoald contains it, so that no installation can lack it.
add_library(haproxy_preload MODULE handshake_limits.cpp ${PROJECT_SOURCE_DIR}/actors/net/tls/certificate_filter.cpp)
target_compile_options(haproxy_preload PRIVATE -fno-exceptions -fno-sanitize=all)
target_link_options(haproxy_preload PRIVATE -s -Wl,--as-needed -fno-sanitize=all)
set_target_properties(haproxy_preload PROPERTIES PREFIX "")
shoal_embed(bytes shoal::network::preload_library ${CMAKE_CURRENT_BINARY_DIR}/haproxy_preload.so)
add_library(haproxy_preload_bytes STATIC ${bytes})
add_dependencies(haproxy_preload_bytes haproxy_preload)
shoal_register(haproxy_preload_bytes TRUE)
