# The program that keeps a pod. One exists for each pod of a node, so it is small: static, no exceptions, and its
# own copy of the few sources it shares, compiled for size.
file(GLOB shim_sources CONFIGURE_DEPENDS *.cpp ../runtime/shim_protocol/*.cpp ../runtime/host/*.cpp)
list(FILTER shim_sources EXCLUDE REGEX "_test\\.cpp$")
shoal_program(shoal-shim SMALL SOURCES ${shim_sources} ../runtime/log_format.cpp)
