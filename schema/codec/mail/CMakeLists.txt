# Encodes, decodes and prints messages, using the tables that the schema compiler generates.
shoal_module(mail PURE LINKS base EXTERNAL capnp MESSAGES mail.capnp
             TEST_MESSAGES sample_test.capnp TEST_LINKS actor kinds message)
add_test(NAME mail_switch_test COMMAND ${SHOAL_TESTS} mail --gtest_filter=Switch.*)
set_tests_properties(mail_switch_test PROPERTIES ENVIRONMENT SHOAL_ENCODE_MESSAGES=1)
