// Reads the manifests of an Installation, and converts its settings to and from JSON.

#include "tools/chaos/install/installation.hpp"

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::chaos {
namespace {

// The definitions of a large operator fill several MiB.
constexpr yaml::Limits manifest_limits{.size_max_bytes = 64u << 20, .nodes_max = 10'000'000};
constexpr Duration install_timeout_max = 24h;

Status add_manifest_object(const json::Value& object, json::Array& objects) {
  const std::string kind = json::text_at(object, "kind");
  if (kind.ends_with("List") && object.find("items")) {
    for (const auto& item : json::list_at(object, "items"))
      SHOAL_TRY(add_manifest_object(item, objects));
    return {};
  }

  if (kind == "Kustomization" && !object.find("spec"))
    return {Code::invalid, "it is a kustomization; pass the output of `kubectl kustomize` to -f -"};
  const bool identified = !kind.empty() && !json::text_at(object, "apiVersion").empty() &&
                          !json::text_at(object, {"metadata", "name"}).empty();
  if (!identified) return {Code::invalid, "each object needs apiVersion, kind and metadata.name"};
  objects.push_back(object);
  return {};
}

Status add_manifest_text(const std::string& text, json::Array& objects) {
  SHOAL_ASSIGN(const auto documents, yaml::parse_all(text, manifest_limits));
  for (const json::Value& document : documents) SHOAL_TRY(add_manifest_object(document, objects));
  return {};
}

Status add_manifest_file(const std::string& file, json::Array& objects) {
  const auto text = read_whole_file(file == "-" ? "/dev/stdin" : file);
  if (!text.ok()) return {Code::invalid, "cannot read " + text.status().message()};

  const Status status = add_manifest_text(*text, objects);
  return status.ok() ? status : Status(Code::invalid, file + ": " + status.message());
}

// Returns the manifests in a folder, sorted, or else the path itself.
Result<std::vector<std::string>> manifest_files(const std::string& path,
                                                const std::string& game_day) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::vector{path};

  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    const auto ending = entry.path().extension();
    const bool is_manifest = ending == ".yaml" || ending == ".yml" || ending == ".json";
    if (is_manifest && !std::filesystem::equivalent(entry, game_day, error))
      files.push_back(entry.path());
  }
  std::ranges::sort(files);
  if (!files.empty()) return files;
  return Status(Code::invalid,
                path + " has no .yaml, .yml or .json file; subfolders need a -f each");
}

}  // namespace

json::Value installation_json(const Installation& installation) {
  const auto list = [](const auto& texts) { return json::Array(texts.begin(), texts.end()); };
  return json::Members{{"manifests", list(installation.manifests)},
                       {"images", list(installation.images)},
                       {"setup", installation.setup},
                       {"namespace", installation.namespace_},
                       {"gameDay", installation.game_day},
                       {"folder", installation.folder},
                       {"nodes", installation.nodes},
                       {"timeoutSeconds", int64_t{installation.timeout / 1s}}};
}

Installation installation_from(const json::Value& recorded) {
  const Installation defaults;
  const int64_t timeout_s = json::integer_at(recorded, "timeoutSeconds", defaults.timeout / 1s);
  return {.manifests = json::texts_at(recorded, {"manifests"}),
          .images = json::texts_at(recorded, {"images"}),
          .setup = json::text_at(recorded, "setup"),
          .namespace_ = json::text_at(recorded, "namespace", defaults.namespace_),
          .game_day = json::text_at(recorded, "gameDay"),
          .folder = json::text_at(recorded, "folder"),
          .nodes = json::integer_at(recorded, "nodes", defaults.nodes),
          .timeout = 1s * std::clamp<int64_t>(timeout_s, 1, install_timeout_max / 1s)};
}

Result<json::Array> read_manifests(const Installation& installation) {
  for (const std::string& archive : installation.images)
    if (std::error_code error; !std::filesystem::is_regular_file(archive, error))
      return Status(Code::invalid, "--image " + archive + " is no file; `docker save` makes one");

  json::Array objects;
  for (const std::string& path : installation.manifests) {
    SHOAL_ASSIGN(const auto files, manifest_files(path, installation.game_day));
    const size_t before = objects.size();
    for (const std::string& file : files) SHOAL_TRY(add_manifest_file(file, objects));
    if (objects.size() == before) return Status(Code::invalid, "-f " + path + " has no object");
  }
  return objects;
}

}  // namespace shoal::chaos
