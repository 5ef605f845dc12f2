#include "tools/machines/install/user_kubeconfig.hpp"

#include <fmt/format.h>
#include <pwd.h>

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/client/kubeconfig.hpp"

namespace shoal::install {
namespace {

namespace fs = std::filesystem;

// Adds or replaces a cluster, a user and the current context.
Result<std::string> with_context(const std::string& present, const client::IssuedKubeconfig& issued,
                                 const std::string& name, const std::string& user) {
  SHOAL_ASSIGN(json::Value config, client::parse_kubeconfig(present));
  client::set_entry(config, "cluster", name, issued.cluster);
  client::set_entry(config, "user", user, issued.user);
  client::set_context(config, name, user);
  config.set("current-context", name);
  return yaml::print(config);
}

// A link to the file stays a link.
fs::path target_of(const std::string& path) {
  std::error_code error;
  const auto target = fs::weakly_canonical(fs::absolute(path, error), error);
  return error ? fs::path(path) : target;
}

}  // namespace

std::string default_kubeconfig_path() {
  const char* files = std::getenv("KUBECONFIG");
  for (const auto file : split_at(files ? files : "", ':'))
    if (!file.empty()) return std::string(file);
  const char* home = std::getenv("HOME");
  const passwd* user = home && *home ? nullptr : getpwuid(getuid());
  return std::string(user ? user->pw_dir : home ? home : "") + "/.kube/config";
}

Result<std::string> plain_kubeconfig(const std::string& issued) {
  SHOAL_ASSIGN(const auto from, client::parse_issued_kubeconfig(issued));
  return with_context("", from, from.name, from.name + "-admin");
}

Result<std::string> merge_kubeconfig(const std::string& present, const std::string& issued,
                                     const std::string& name) {
  SHOAL_ASSIGN(const auto from, client::parse_issued_kubeconfig(issued));
  return with_context(present, from, name, name);
}

Status check_kubeconfig(const std::string& path) {
  const auto refusal = [&](const std::string& why) {
    return Status(Code::invalid, fmt::format("cannot add the cluster to {}: {}; name another file "
                                             "with --kubeconfig",
                                             path, why));
  };
  const fs::path target = target_of(path);
  std::error_code error;
  fs::path folder = target.parent_path();
  while (folder.has_relative_path() && !fs::exists(folder, error)) folder = folder.parent_path();
  if (access((folder / ".").c_str(), W_OK) != 0) return refusal(std::strerror(errno));
  if (!fs::exists(target, error)) return {};
  if (!fs::is_regular_file(target, error)) return refusal("it is not a regular file");
  SHOAL_ASSIGN(const auto present, read_whole_file(target));
  const auto config = client::parse_kubeconfig(present);
  return config.ok() ? Status() : refusal(config.status().message());
}

Status add_to_kubeconfig(const std::string& path, const std::string& issued,
                         const std::string& name) {
  SHOAL_TRY(check_kubeconfig(path));
  const fs::path target = target_of(path);
  std::error_code error;
  if (fs::create_directories(target.parent_path(), error))
    fs::permissions(target.parent_path(), fs::perms::owner_all, error);
  SHOAL_ASSIGN(const auto merged, merge_kubeconfig(read_file(target), issued, name));
  return write_private_file(target, merged);
}

}  // namespace shoal::install
