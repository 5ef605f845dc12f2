# Creates the objects that every cluster has from its first start.
file(GLOB defaults CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/defaults/*.json)
shoal_embed(texts shoal::controllers::default_texts ${defaults})
shoal_module(bootstrap PURE
             SOURCES ${texts}
             LINKS base json kinds walk controllers objects authorization service_account_controller
             TEST_LINKS controllers_testing supervision)
