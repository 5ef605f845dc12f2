# The program that runs a pod. One exists for each pod of a node, so it must be small. It is linked
# statically, and compiles the few sources that it shares again, optimized for size.
file(GLOB shim_sources CONFIGURE_DEPENDS *.cpp protocol/*.cpp host/*.cpp)
list(FILTER shim_sources EXCLUDE REGEX "_test\\.cpp$")
set(tables runtime_state runtime_spec shim/protocol/shim)
list(TRANSFORM tables REPLACE ".+" "${PROJECT_BINARY_DIR}/generated/node/runtime/\\0.capnp.cpp")
set(codec codec/mail/encode.cpp codec/mail/decode.cpp base/bytes.cpp base/check.cpp base/status.cpp)
list(TRANSFORM codec PREPEND ${PROJECT_SOURCE_DIR}/schema/)
shoal_program(shoal-shim SMALL SOURCES ${shim_sources} ../log_format.cpp ../runtime.cpp ${tables} ${codec}
              EXTERNAL capnp)
add_dependencies(shoal-shim generated_files)
shoal_subfolders()
