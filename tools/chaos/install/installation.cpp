#include "tools/chaos/install/installation.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::chaos {
namespace {

// The definitions of a large operator fill several MiB.
constexpr yaml::Limits manifest_limits{64u << 20, 100, 10'000'000};

Status add_manifest_object(const json::Value& object, json::Array& objects) {
  const std::string kind = json::text_at(object, "kind");
  if (kind.ends_with("List") && object.find("items")) {
    for (const auto& item : json::list_at(object, "items"))
      SHOAL_TRY(add_manifest_object(item, objects));
    return {};
  }
  if (kind == "Kustomization" && !object.find("spec"))
    return {Code::invalid, "it is a kustomization; pass the output of `kubectl kustomize` to -f -"};
  if (kind.empty() || json::text_at(object, "apiVersion").empty() ||
      json::text_at(object, {"metadata", "name"}).empty())
    return {Code::invalid, "each object needs apiVersion, kind and metadata.name"};
  objects.push_back(object);
  return {};
}

Status add_manifest_file(const std::string& file, json::Array& objects) {
  const auto text = read_whole_file(file == "-" ? "/dev/stdin" : file);
  if (!text.ok()) return {Code::invalid, "cannot read " + text.status().message()};
  const auto documents = yaml::parse_all(*text, manifest_limits);
  Status status = documents.status();
  for (size_t i = 0; status.ok() && i < documents->size(); ++i)
    status = add_manifest_object((*documents)[i], objects);
  return status.ok() ? status : Status(Code::invalid, file + ": " + status.message());
}

Result<std::vector<std::string>> manifest_files(const std::string& path,
                                                const std::string& game_day) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return std::vector{path};
  std::vector<std::string> files;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    const auto ending = entry.path().extension();
    if ((ending == ".yaml" || ending == ".yml" || ending == ".json") &&
        !std::filesystem::equivalent(entry, game_day, error))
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
  return {
      json::texts_at(recorded, {"manifests"}),
      json::texts_at(recorded, {"images"}),
      json::text_at(recorded, "setup"),
      json::text_at(recorded, "namespace", defaults.namespace_),
      json::text_at(recorded, "gameDay"),
      json::text_at(recorded, "folder"),
      json::integer_at(recorded, "nodes", defaults.nodes),
      1s * std::clamp<int64_t>(json::integer_at(recorded, "timeoutSeconds", defaults.timeout / 1s),
                               1, 24h / 1s)};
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
