# Game days and presets, and the decisions of a chaos run: its steps, their targets and their limits.
set(files actors leader network disk pods)  # in the order of the table in presets.cpp
list(TRANSFORM files REPLACE "(.+)" "${CMAKE_CURRENT_SOURCE_DIR}/presets/\\1.yaml")
shoal_embed(texts shoal::chaos::preset_texts ${files})
shoal_module(chaos_plan PURE SOURCES ${texts} LINKS base json yaml values walk kinds EXTERNAL fmt TEST_LINKS golden)
