# Generates the C++ structs and the CustomResourceDefinition from a controller's schema.
shoal_capnp(sdk_annotations ../../shoal.capnp)
shoal_module(sdk_generator PURE LINKS base json descriptor schema_compiler sdk_annotations EXTERNAL capnp re2 fmt
             TEST_LINKS golden)
shoal_program(capnpc-shoal-sdk SOURCES capnpc_shoal_sdk_main.cpp LINKS sdk_generator)
set_target_properties(capnpc-shoal-sdk PROPERTIES INSTALL_RPATH $ORIGIN/sdk)  # the package shoal-dev has its own libraries
