#include "tools/machines/install/rules/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "actors/cluster/rules/shared_settings.hpp"
#include "schema/base/text.hpp"

namespace shoal::install {
namespace {

constexpr std::string_view bootstrap_names[] = {"init", "join", "token-file"};

std::optional<Setting> setting_in(std::string_view line) {
  line = line.substr(0, line.find('#'));
  const size_t equals = line.find('=');
  if (equals == line.npos) return std::nullopt;
  return Setting{std::string(trim(line.substr(0, equals))),
                 std::string(trim(line.substr(equals + 1)))};
}

std::string without(std::string_view file, const auto& is_unwanted) {
  if (file.ends_with('\n')) file.remove_suffix(1);
  std::string kept;
  if (file.empty()) return kept;
  for (const auto line : split_at(file, '\n'))
    if (const auto setting = setting_in(line); !setting || !is_unwanted(setting->name))
      kept += std::string(line) + "\n";
  return kept;
}

bool is_bootstrap_name(const std::string& name) {
  return std::ranges::count(bootstrap_names, name) > 0;
}

}  // namespace

Result<Setting> parse_setting(std::string_view text) {
  const auto setting = setting_in(text);
  const bool is_one_line = text.find_first_of("#\r\n") == text.npos;
  if (!is_one_line || !setting || setting->name.empty() || setting->name.starts_with('-'))
    return Status(Code::bad_request,
                  fmt::format("--set needs NAME=VALUE, such as max-pods=200, not '{}'", text));
  if (is_bootstrap_name(setting->name) || setting->name == "config")
    return Status(Code::bad_request, "--set cannot change " + setting->name);
  return *setting;
}

Settings settings_in(std::string_view file) {
  Settings settings;
  for (const auto line : split_at(file, '\n'))
    if (auto setting = setting_in(line)) settings.push_back(std::move(*setting));
  return settings;
}

std::string value_of(const Settings& settings, std::string_view name, std::string_view otherwise) {
  for (const auto& setting : settings)
    if (setting.name == name) return setting.value;
  return std::string(otherwise);
}

bool is_witness(const Settings& settings) {
  return value_of(settings, "witness") == "true";
}

bool moves_address_by_arp(const Settings& settings) {
  return value_of(settings, "api-address-command").empty();
}

Settings shared_settings(const Settings& settings) {
  Settings shared;
  for (const auto& setting : settings)
    if (cluster::is_shared_setting(setting.name)) shared.push_back(setting);
  return shared;
}

Result<Settings> settings_to_adopt(const std::vector<std::string>& of_cluster,
                                   const Settings& given) {
  Settings adopted;
  if (is_witness(given)) return adopted;  // it has neither pods nor an API
  for (const std::string& text : of_cluster) {
    const auto setting = parse_setting(text);
    if (!setting.ok() || !cluster::is_shared_setting(setting->name))
      return Status(Code::conflict,
                    fmt::format("all nodes need the setting '{:.80}', which this version of shoal "
                                "does not know; install the version of the cluster",
                                text));
    // shoald refuses this flag together with --worker.
    if (setting->name == "enable-admission-plugins" && value_of(given, "worker") == "true")
      continue;
    if (std::ranges::count(given, setting->name, &Setting::name) == 0) adopted.push_back(*setting);
  }
  return adopted;
}

std::string with_settings(std::string_view file, const Settings& settings) {
  std::string text = without(file, [&](const std::string& name) {
    return std::ranges::count(settings, name, &Setting::name) > 0;
  });
  for (auto at = settings.begin(); at != settings.end(); ++at)
    if (std::find(settings.begin(), at, *at) == at) text += at->name + " = " + at->value + "\n";
  return text;
}

std::string without_bootstrap_settings(std::string_view file) {
  return without(file, is_bootstrap_name);
}

Status check_unchanged(const Settings& present, const Settings& wanted) {
  for (const auto& setting : wanted)
    if (std::ranges::count(present, setting) == 0)
      return {
          Code::conflict,
          fmt::format("this machine is a node already, and its setting {} is {}, not {}. To "
                      "change it, edit /etc/shoal/shoald.conf and restart the service shoal",
                      setting.name, value_of(present, setting.name, "the default"), setting.value)};
  return {};
}

}  // namespace shoal::install
