#include "tools/machines/install/user_kubeconfig.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <yaml-cpp/yaml.h>

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/text.hpp"
#include "tools/machines/local/record.hpp"

namespace shoal::install {
namespace {

namespace fs = std::filesystem;

// Returns the entry of a list with this name, which is added if it is missing.
YAML::Node entry_of(YAML::Node config, const char* list, const std::string& name) {
  for (YAML::Node entry : config[list])
    if (entry["name"].as<std::string>("") == name) return entry;
  YAML::Node entry;
  entry["name"] = name;
  config[list].push_back(entry);
  config[list].SetStyle(YAML::EmitterStyle::Block);
  return entry;
}

YAML::Node only_fields(const YAML::Node& map, std::initializer_list<const char*> names) {
  YAML::Node kept(YAML::NodeType::Map);
  for (const char* name : names)
    if (map[name]) kept[name] = map[name].as<std::string>();
  return kept;
}

// Adds or replaces a cluster, a user and the current context. Throws if `issued` is malformed.
void add_context(YAML::Node config, const YAML::Node& issued, const std::string& name,
                 const std::string& user) {
  entry_of(config, "clusters", name)["cluster"] =
      only_fields(issued["clusters"][0]["cluster"],
                  {"server", "tls-server-name", "certificate-authority-data"});
  entry_of(config, "users", user)["user"] = only_fields(
      issued["users"][0]["user"], {"client-certificate-data", "client-key-data", "token"});
  YAML::Node context = entry_of(config, "contexts", name)["context"];
  context["cluster"] = name;
  context["user"] = user;
  config["current-context"] = name;
}

// yaml-cpp drops the quotes of a text such as "123" or "true", which kubectl would then refuse.
void emit(YAML::Emitter& out, const YAML::Node& node) {
  if (node.IsMap()) {
    out << YAML::BeginMap;
    for (const auto& member : node) {
      emit(out << YAML::Key, member.first);
      emit(out << YAML::Value, member.second);
    }
    out << YAML::EndMap;
  } else if (node.IsSequence()) {
    out << YAML::BeginSeq;
    for (const auto& element : node) emit(out, element);
    out << YAML::EndSeq;
  } else if (node.IsScalar()) {
    if (node.Tag() == "!") out << YAML::DoubleQuoted;
    out << node.Scalar();
  } else {
    out << YAML::Null;
  }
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
  try {
    const YAML::Node from = YAML::Load(issued);
    const YAML::Node config = YAML::Load("{apiVersion: v1, kind: Config}");
    const auto name = from["clusters"][0]["name"].as<std::string>();
    add_context(config, from, name, name + "-admin");
    YAML::Emitter out;
    emit(out, config);
    return std::string(out.c_str()) + "\n";
  } catch (const YAML::Exception&) {
    return Status(Code::invalid, "the node has answered with a malformed kubeconfig");
  }
}

Result<std::string> merge_kubeconfig(const std::string& present, const std::string& issued,
                                     const std::string& name) {
  try {
    YAML::Node config = YAML::Load(present), from = YAML::Load(issued);
    if (config.IsNull()) config = YAML::Load("{apiVersion: v1, kind: Config}");
    if (!config.IsMap() || config["kind"].as<std::string>("Config") != "Config")
      return Status(Code::invalid, "it is not a kubeconfig");
    add_context(config, from, name, name);
    YAML::Emitter out;
    emit(out, config);
    return std::string(out.c_str()) + "\n";
  } catch (const YAML::Exception& error) {
    return Status(Code::invalid,
                  fmt::format("it is not a kubeconfig (line {})", error.mark.line + 1));
  }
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
  const auto merged =
      merge_kubeconfig(present, "{clusters: [{cluster: {}}], users: [{user: {}}]}", "trial");
  return merged.ok() ? Status() : refusal(merged.status().message());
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
