#include "tools/sdk/project/manifests/manifests.hpp"

#include <gtest/gtest.h>

#include "schema/base/golden/golden.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "tools/sdk/project/manifests/ownership.hpp"

namespace shoal::project {
namespace {

std::vector<external::Kind> kinds_at(const json::Value& given, std::string_view key) {
  std::vector<external::Kind> found;
  for (const auto& each : json::list_at(given, key)) {
    const size_t slash = each.text().rfind('/');
    found.push_back({each.text().substr(0, slash), each.text().substr(slash + 1)});
  }
  return found;
}

// Each command is followed by YAML:
//   program     sets the description and the installation, and lists the objects
//   show        prints the objects of a kind
//   run         plans `shoal controller run`; `live` maps names to a manager and changed fields
struct ManifestStory {
  std::string run(const golden::Block& block) {
    const auto given = yaml::parse(block.body()).value();
    if (block.command() == "program") return program(given);
    if (block.command() == "run") return plan(given);
    std::string text;
    for (const auto& object : objects)
      if (json::text_at(object, "kind") == json::text_at(given, "kind"))
        text += yaml::print(object);
    return text;
  }

  std::string program(const json::Value& given) {
    const auto* definition = given.find("definition");
    const external::Description description = {
        .name = json::text_at(given, "name"),
        .primary = kinds_at(given, "primary").at(0),
        .definition = definition ? json::print(*definition) : "",
        .children = kinds_at(given, "children"),
        .reads = kinds_at(given, "reads"),
        .writes = kinds_at(given, "writes")};
    Installation installation = {.namespace_ = json::text_at(given, "namespace"),
                                 .image = json::text_at(given, "image")};
    for (const auto& name : json::list_at(given, "watch"))
      installation.watched_namespaces.push_back(name.text());
    const auto made = manifests_of(description, installation);
    if (!made.ok()) return made.status().to_string() + "\n";
    objects = *made;
    std::string text;
    for (const auto& object : objects) {
      text += path_of(object) + "\n";
      for (const auto& rule : json::list_at(object, "rules"))
        text += "  " + json::print(json::at(rule, "apiGroups")) +
                json::print(json::at(rule, "resources")) + json::print(json::at(rule, "verbs")) +
                "\n";
    }
    return text;
  }

  static json::Value live_object(json::Value object, const json::Value& given) {
    if (given.is_null()) return {};
    for (const auto& [key, value] : given.members()) object.set(key, value);
    json::Array entries;
    for (const auto& manager : json::list_at(given, "managers"))
      entries.push_back(json::Members{{"manager", manager}});
    entries.push_back(json::parse_or_null(R"({"manager":"shoald","fieldsV1":{"f:status":{}}})"));
    object.find("metadata")->set("managedFields", entries);
    return object;
  }

  std::string plan(const json::Value& given) const {
    std::vector<WantedObject> wanted;
    for (const auto& object : objects)
      wanted.push_back(
          {object, live_object(object, json::at(json::at(given, "live"), kubectl_name(object)))});
    const auto made =
        plan_install(wanted, {given.find("force") != nullptr, given.find("connected") != nullptr});
    if (!made.ok()) return made.status().to_string() + "\n";
    std::string text = made->notice.empty() ? "" : made->notice + "\n";
    for (const auto& object : made->apply)
      text += (std::ranges::count(made->own, object) ? "apply " : "overwrite ") +
              kubectl_name(object) + "\n";
    return text;
  }

  std::vector<json::Value> objects;
};

TEST(Manifests, Stories) {
  EXPECT_EQ(golden::check_stories<ManifestStory>("testdata"), "");
}

}  // namespace
}  // namespace shoal::project
