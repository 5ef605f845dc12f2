# The reads and writes of controllers with the public interface, with their permissions. Pure.
shoal_module(decision PURE
             LINKS base json kinds custom_kinds walk apply objects request auth authorization registry webhook rest audit
               admission controllers controller_protocol log_format store
             EXTERNAL xxhash
             TEST_LINKS golden yaml)
