#pragma once
// Reads and edits the text of shoald's configuration file. Comments and other lines stay. Pure.

#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::install {

struct Setting {
  std::string name, value;
  std::string to_string() const { return name + "=" + value; }
  bool operator==(const Setting&) const = default;
};
using Settings = std::vector<Setting>;  // a name may be repeated

// Parses the value of --set, NAME=VALUE. The error is bad_request.
Result<Setting> parse_setting(std::string_view text);

Settings settings_in(std::string_view file);
std::string value_of(const Settings& settings, std::string_view name,
                     std::string_view otherwise = "");
bool is_witness(const Settings& settings);
// Otherwise a command moves the API address, which then need not be in a subnet of the nodes.
bool moves_address_by_arp(const Settings& settings);
// Returns the settings that all nodes of a cluster must have in common.
Settings shared_settings(const Settings& settings);
// Returns those of a member's shared settings, each NAME=VALUE, that a new node with the settings
// `given` takes over. The error is `conflict`.
Result<Settings> settings_to_adopt(const std::vector<std::string>& of_cluster,
                                   const Settings& given);

// Replaces all lines with the names of `settings`.
std::string with_settings(std::string_view file, const Settings& settings);
// Removes what a node needs only for its first start: init, join and token-file.
std::string without_bootstrap_settings(std::string_view file);

// Returns `conflict` if `wanted` would change a node that has the settings `present`.
Status check_unchanged(const Settings& present, const Settings& wanted);

}  // namespace shoal::install
