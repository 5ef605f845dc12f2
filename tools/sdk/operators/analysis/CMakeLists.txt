# The decisions of `shoal test-operator`: which faults to try, and whether two runs differ.
shoal_module(operator_analysis PURE LINKS base json protobuf EXTERNAL fmt TEST_LINKS golden yaml)
