# Runs a controller of the public interface inside shoald.
shoal_module(public_row PURE LINKS controllers controller_sdk decision EXTERNAL xxhash TEST_LINKS controllers_testing)
