// The stories in testdata/ have the commands of controller stories, and three more:
//   move CLAIM TARGET CLASS SIZE     the body of the next step
//   restore CLAIM TARGET AT [all]    the next step
//   summary NOW UPLOADED             the lines of `shoal status`, after that backup of the cluster
// The ConfigMap of a repository needs only the entries that matter, and only the times of backups.

#include "tools/operations/backup/volume_restore.hpp"

#include <gtest/gtest.h>

#include "actors/controllers/testing/story.hpp"
#include "schema/base/golden/golden.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "storage/objects/operation.hpp"
#include "tools/operations/backup/volume_overview.hpp"

namespace shoal::backup {
namespace {

std::string ask_restore(const objects::View& view, const std::vector<std::string>& words) {
  const auto step = next_restore_step(view, {"default", words.at(0), words.at(1), "",
                                             std::stol(words.at(2)), words.size() > 3, "x"});
  if (!step.ok()) return step.status().message() + "\n";
  const auto order = json::text_at(step->body, {"metadata", "annotations", restore_annotation});
  const auto node = json::text_at(step->body, {"spec", "csi", "volumeAttributes", "node"});
  return step->method + " " + step->path + (order.empty() ? "" : " from " + order) +
         (node.empty() ? "" : " on " + node) + "\n";
}

std::string ask_move(const objects::View& view, const std::vector<std::string>& words) {
  const auto step = next_restore_step(view, {.namespace_ = "default",
                                             .claim = words.at(0),
                                             .target = words.at(1),
                                             .unique = "x",
                                             .storage_class = words.at(2),
                                             .size = *api::Quantity::parse(words.at(3))});
  return (step.ok() ? json::print(step->body) : step.status().message()) + "\n";
}

std::string ask_summary(const objects::View& view, const std::vector<std::string>& words) {
  const Bucket bucket{.endpoint = "e", .name = "b"};
  Overview overview{.settings = Settings{.bucket = bucket}, .now_s = std::stol(words.at(0))};
  overview.reports["n1"] = {.bucket = bucket.location(),
                            .uploaded = Backup{.taken_s = std::stol(words.at(1))}};
  return summarize_volumes(view, overview).text;
}

std::string complete_content(const std::string& abbreviated) {
  const json::Value given = json::parse_or_null(abbreviated);
  RepositoryContent content{.bytes = json::integer_at(given, "bytes")};
  for (const json::Value& time : json::list_at(given, "snapshots"))
    content.backups.push_back({.time_s = time.integer()});
  return node::print_message(content);
}

class RestoreStory {
 public:
  std::string run(const golden::Block& block) {
    const std::string result = runner_.run(
        block.text, {{"restore", ask_restore}, {"move", ask_move}, {"summary", ask_summary}});
    complete_repositories();
    return result;
  }

 private:
  void complete_repositories() {
    auto& model = runner_.world().model();
    const objects::View view = model.view();
    const Entries defaults = config_map_of(view, Repository()).data;
    for (const auto& stored : view.list<core::ConfigMap>(objects_namespace)) {
      if (stored->data.contains("salt")) continue;
      core::ConfigMap map = *stored;
      map.data["content"] = complete_content(map.data["content"]);
      for (const auto& [name, text] : defaults)
        if (!map.data.contains(name)) map.data[name] = text;
      const objects::Operation write = objects::update_of(std::move(map));
      model.put(*write.kind, write.object.clone());
    }
  }

  controllers::testing::StoryRunner runner_{{}};
};

TEST(VolumeRestore, matches_the_stories) {
  EXPECT_EQ(golden::check_stories<RestoreStory>("testdata"), "");
}

}  // namespace
}  // namespace shoal::backup
