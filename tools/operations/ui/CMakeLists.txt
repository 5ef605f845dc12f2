# report.html, and the pages and the server of `shoal ui`. This folder includes nothing of tools/chaos.
file(GLOB assets CONFIGURE_DEPENDS assets/*.css assets/*.html assets/*.js assets/*.svg)
shoal_embed(texts shoal::ui::asset_texts ${assets})
shoal_module(ui SOURCES ${texts} LINKS base json http_server tls local_cluster EXTERNAL fmt)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME ui_server COMMAND ${Python3_EXECUTABLE} -B server_test.py $<TARGET_FILE:shoal>
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/tests)
# Only `tools/test --clients` runs the tests in Chromium.
foreach(part pages report)
  add_test(NAME browser_${part} CONFIGURATIONS Clients
           COMMAND ${Python3_EXECUTABLE} -B ${part}_test.py $<TARGET_FILE:shoal>
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/tests)
endforeach()
set_tests_properties(ui_server browser_pages browser_report PROPERTIES TIMEOUT 1200)
