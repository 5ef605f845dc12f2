# The decisions of `shoal chaos explore` and `shoal chaos shrink`.
shoal_embed(texts shoal::chaos::search_space_texts ${CMAKE_CURRENT_SOURCE_DIR}/search_space.yaml)
shoal_module(chaos_search PURE SOURCES ${texts} LINKS base json yaml kinds chaos_plan chaos_run EXTERNAL fmt)
