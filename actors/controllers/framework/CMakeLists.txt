# The interface of a controller (controller.hpp), and the pure parts that controllers share.
shoal_module(controllers PURE
             LINKS base values descriptor kinds objects registry webhook log_format store
             EXTERNAL xxhash
             TEST_LINKS controllers_testing)
