#include "node/operations/doctor/rules/versions.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "schema/base/text.hpp"

namespace shoal::doctor {

Finding check_version(const TestedProgram& tested, std::string_view output) {
  using enum Finding::Level;
  const std::string range = fmt::format("{}.{} to {}.{}", tested.oldest.first, tested.oldest.second,
                                        tested.newest.first, tested.newest.second);
  const std::string install = fmt::format("install {} {}", tested.name, range);
  for (const auto word : split_at(output.substr(0, output.find('\n')), ' ')) {
    const std::string text(word.substr(word.starts_with('v')));
    TestedProgram::Version version;
    if (std::sscanf(text.c_str(), "%4d.%4d", &version.first, &version.second) != 2) continue;
    const auto message = [&](std::string_view relation) {
      return fmt::format("{} {} is {} the tested versions, {}", tested.name, text, relation, range);
    };
    if (version < tested.oldest)
      return {"versions", tested.if_older, message("older than"),
              fmt::format("for {}, {}, or upgrade the distribution", tested.feature, install)};
    if (version > tested.newest)
      return {"versions", warning, message("newer than"),
              fmt::format("if {} fail, upgrade shoal, or {}", tested.feature, install)};
    return {"versions", ok, message("among")};
  }
  return {"versions", warning,
          fmt::format("`{} {}` fails or prints no version", tested.program, tested.version_flag),
          fmt::format("for {}, {}", tested.feature, install)};
}

}  // namespace shoal::doctor
