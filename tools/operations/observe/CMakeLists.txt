# The calculations and the texts of `shoal top`, `shoal trace` and `shoal timeline`. Pure.
shoal_module(observe PURE LINKS base json kinds values walk EXTERNAL fmt TEST_LINKS golden yaml)
