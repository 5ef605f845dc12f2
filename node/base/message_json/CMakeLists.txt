# Converts declared messages to and from JSON, for child programs and files. Pure.
shoal_module(message_json PURE LINKS mail json base TEST_MESSAGES json_sample_test.capnp)
