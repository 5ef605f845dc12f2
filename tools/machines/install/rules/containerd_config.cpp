#include "tools/machines/install/rules/containerd_config.hpp"

#include <algorithm>
#include <vector>

#include "schema/base/text.hpp"

namespace shoal::install {
namespace {

using Lines = std::vector<std::string>;

// Drops the comment and the white space, and makes all quotes double.
std::string normalized(std::string_view line) {
  std::string text(line.substr(0, line.find('#')));
  std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r'; });
  std::ranges::replace(text, '\'', '"');
  return text;
}

Lines::iterator find_line(Lines& lines, std::string_view beginning) {
  return std::ranges::find_if(
      lines, [&](const std::string& line) { return normalized(line).starts_with(beginning); });
}

// Returns the normalized value of a key; empty if the table lacks it.
std::string value_in(Lines& lines, const std::string& table, const std::string& key) {
  auto at = find_line(lines, "[" + table + "]");
  if (at == lines.end()) return "";
  for (++at; at != lines.end() && !normalized(*at).starts_with('['); ++at)
    if (normalized(*at).starts_with(key + "=")) return normalized(*at).substr(key.size() + 1);
  return "";
}

// `unset` is a line that only spells out the default, as `containerd config default` does.
void set_key(Lines& lines, const std::string& table, const std::string& key,
             const std::string& value, std::string_view unset) {
  const std::string line = key + " = " + value;
  auto header = find_line(lines, "[" + table + "]");
  if (header == lines.end()) header = lines.insert(lines.end(), "[" + table + "]");
  for (auto at = header + 1; at != lines.end() && !normalized(*at).starts_with('['); ++at) {
    if (!normalized(*at).starts_with(key + "=")) continue;
    if (normalized(*at) == key + "=" + std::string(unset)) *at = line;
    return;
  }
  lines.insert(header + 1, line);
}

void enable_cri(Lines& lines) {
  const auto line = find_line(lines, "disabled_plugins=");
  if (line == lines.end()) return;
  for (const std::string name : {"\"cri\"", "\"io.containerd.grpc.v1.cri\""}) {
    std::string text = normalized(*line);
    const size_t at = text.find(name);
    if (at == text.npos) continue;
    *line = text.erase(at, name.size() + (text[at + name.size()] == ','));
  }
}

}  // namespace

std::string adapt_containerd_config(std::string_view file, const ContainerdNeeds& needs) {
  Lines lines;
  for (const auto line : split_at(file.substr(0, file.size() - file.ends_with('\n')), '\n'))
    lines.emplace_back(line);
  const Lines before = lines;
  enable_cri(lines);
  const auto has = [&](std::string_view text) { return find_line(lines, text) != lines.end(); };
  if (!has("version=") && !has("[plugins") &&
      (needs.restricted_oom_score || !needs.cni_folder.empty()))
    lines.insert(lines.begin(), "version = 2");
  const bool is_old = !has("version=") || has("version=1");
  const std::string table = is_old             ? "plugins.cri"
                            : has("version=2") ? R"(plugins."io.containerd.grpc.v1.cri")"
                                               : R"(plugins."io.containerd.cri.v1.runtime")";
  if (needs.restricted_oom_score) set_key(lines, table, "restrict_oom_score_adj", "true", "false");
  if (!needs.cni_folder.empty()) {
    // containerd 2.1 has replaced bin_dir with a list, and refuses a file that sets both.
    const std::string folder = '"' + needs.cni_folder + '"', standard = R"("/opt/cni/bin")";
    const std::string single = value_in(lines, table + ".cni", "bin_dir");
    if (single.starts_with("\"/") || (!has("bin_dirs=") && !has("version=4")))
      set_key(lines, table + ".cni", "bin_dir", folder, standard);
    else
      set_key(lines, table + ".cni", "bin_dirs", "[" + standard + ", " + folder + "]",
              "[" + standard + "]");
  }
  if (lines == before) return std::string(file);
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  return text;
}

}  // namespace shoal::install
