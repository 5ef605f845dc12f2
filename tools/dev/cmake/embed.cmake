# The build step of shoal_embed (shoal.cmake): writes SOURCE, which defines FUNCTION with the contents of FILES.
string(REGEX MATCH "^(.*)::([^:]+)$" matched ${FUNCTION})
set(space ${CMAKE_MATCH_1})
set(function ${CMAKE_MATCH_2})
foreach(file IN LISTS FILES)
  get_filename_component(name ${file} NAME)
  file(READ ${file} text)
  string(APPEND texts "R\"embedded(${text})embedded\"sv,\n")
  string(APPEND names "\"${name}\",\n")
endforeach()
file(WRITE ${SOURCE} "#include <span>
#include <string_view>
namespace ${space} {
using namespace std::string_view_literals;
std::span<const std::string_view> ${function}() {
static constexpr std::string_view texts[] = {
${texts}};
return texts;
}
std::span<const std::string_view> ${function}_names() {
static constexpr std::string_view names[] = {
${names}};
return names;
}
}
")
