# Writes declared_messages() to OUTPUT: the type of each message of each mailbox in the files SCHEMAS.
foreach(schema IN LISTS SCHEMAS)
  file(READ ${schema} text)
  string(REGEX REPLACE "#[^\n]*|[][;]" " " text "${text}")
  string(REGEX MATCHALL "Mail[.]mailbox[^}]*" mailboxes "${text}")
  string(REGEX MATCHALL "[A-Za-z0-9]+ @[0-9]+ :[A-Za-z0-9.]+" fields "${mailboxes}")
  foreach(field IN LISTS fields)
    # A message of the type Void has the name of its field.
    if(field MATCHES "^(.)([^ ]*) .*:Void$")
      string(TOUPPER ${CMAKE_MATCH_1} initial)
      list(APPEND types ${initial}${CMAKE_MATCH_2})
    else()
      string(REGEX MATCH "[A-Za-z0-9]+$" type "${field}")
      list(APPEND types ${type})
    endif()
  endforeach()
endforeach()
list(REMOVE_DUPLICATES types)
list(SORT types)
list(JOIN types "\", \"" names)
file(WRITE ${OUTPUT} "#include \"node/operations/chaos/actors/actor_faults.hpp\"
std::span<const std::string_view> shoal::chaos::declared_messages() {
  static constexpr std::string_view names[] = {\"${names}\"};
  return names;
}
")
