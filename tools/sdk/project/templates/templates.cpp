#include "tools/sdk/project/templates/templates.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "schema/base/text.hpp"
#include "schema/model/walk/names.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"

namespace shoal::project {

// Generated from the folders of the templates.
std::span<const std::string_view> cpp_template();
std::span<const std::string_view> cpp_template_names();
std::span<const std::string_view> python_template();
std::span<const std::string_view> python_template_names();

namespace {

// Types of the schema, constants and modules of Python, targets and folders of CMake, and the
// name whose namespace would be kube-system.
constexpr std::string_view reserved_names[] = {"text",   "int32", "shoal",   "none",       "true",
                                               "false",  "capnp", "build",   "all",        "clean",
                                               "depend", "help",  "install", "preinstall", "kube"};

using Replacements = std::vector<std::pair<std::string_view, std::string>>;

// One pass, because a replacement may contain another word of the list. The first match counts.
std::string replaced(std::string_view text, const Replacements& replacements) {
  std::string out;
  while (!text.empty()) {
    const auto match = std::ranges::find_if(
        replacements, [&](const auto& each) { return text.starts_with(each.first); });
    const bool found = match != replacements.end();
    out += found ? std::string_view(match->second) : text.substr(0, 1);
    text.remove_prefix(found ? match->first.size() : 1);
  }
  return out;
}

Status check_choices(const NewController& controller) {
  const std::string& name = controller.name;
  if (controller.language != "cpp" && controller.language != "python")
    return {Code::bad_request, "choose the language with --lang cpp or --lang python"};
  if (!check_controller_name(name).ok() || !schema::check_dns1035_label(name).empty())
    return {Code::bad_request,
            fmt::format("'{}' cannot name a controller: use at most {} lower-case letters, digits "
                        "and inner hyphens, and begin with a letter, as in static-site",
                        name, controller_name_bytes_max)};
  if (std::ranges::count(reserved_names, std::string_view(name)))
    return {Code::bad_request, fmt::format("'{0}' is reserved; choose another name, "
                                           "such as {0}-site",
                                           name)};
  if (controller.group.find('.') == std::string::npos ||
      !schema::check_dns1123_subdomain(controller.group).empty())
    return {Code::bad_request, "--group must be a domain name with a dot, such as example.com"};
  return {};
}

}  // namespace

std::string kind_of(std::string_view name) {
  std::string kind;
  for (const auto word : split_at(name, '-')) {
    const size_t begin = kind.size();
    kind += word;
    if (!word.empty() && word[0] >= 'a') kind[begin] = static_cast<char>(word[0] - 'a' + 'A');
  }
  return kind;
}

Result<std::vector<ProjectFile>> files_of(const NewController& controller) {
  SHOAL_TRY(check_choices(controller));
  const std::string kind = kind_of(controller.name);
  const Replacements replacements = {
      {"website_schema", replaced(controller.name, {{"-", "_"}}) + "_schema"},
      {"websites", plural_of(kind)},
      {"website", controller.name},
      {"Website", kind},
      {"example.com", controller.group}};
  const bool cpp = controller.language == "cpp";
  const auto texts = cpp ? cpp_template() : python_template();
  const auto names = cpp ? cpp_template_names() : python_template_names();
  std::vector<ProjectFile> files;
  for (size_t i = 0; i < names.size(); ++i) {
    ProjectFile file{replaced(names[i], replacements), replaced(texts[i], replacements)};
    if (file.name.ends_with(".capnp"))
      file.text.replace(file.text.find("@0x") + 3, 16, to_hex(controller.random | 1ULL << 63));
    files.push_back(std::move(file));
  }
  return files;
}

ProjectFile workspace_file() {
  return {"CMakeLists.txt", R"(# Builds the controllers in the folders next to this file.
cmake_minimum_required(VERSION 3.25...4.4)
project(controllers LANGUAGES CXX)

file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list IN LISTS lists)
  get_filename_component(folder ${list} DIRECTORY)
  add_subdirectory(${folder})
endforeach()
)"};
}

}  // namespace shoal::project
