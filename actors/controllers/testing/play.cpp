#include <algorithm>
#include <set>
#include <sstream>

#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/properties.hpp"
#include "actors/controllers/testing/story.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers::testing {
namespace {

constexpr Duration rest = 60s;
// Longer than the longest backoff with its jitter. Otherwise a controller whose writes are refused
// repeatedly would seem to be at rest, and the next command would run too early.
constexpr Duration quiet = 2 * QueueBounds{}.back_off_max;
constexpr size_t writes_reported_max = 64;

std::vector<std::string> blocks_of(const std::string& text) {
  std::vector<std::string> blocks(1);
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) {
      blocks.back() += line + "\n";
    } else if (!blocks.back().empty()) {
      blocks.emplace_back();
    }
  }
  if (blocks.back().empty()) blocks.pop_back();
  return blocks;
}

bool ends_in(std::string_view text, std::string_view end) {
  return text.size() >= end.size() && text.substr(text.size() - end.size()) == end;
}

std::string text_of(const schema::Kind& kind, const schema::Box& object) {
  bool generated = !objects::metadata_of(kind, object).generateName.empty();
  std::vector<std::string> lines;
  for (const auto& [path, value] : leaves(tree_of(kind, object))) {
    if (!may_differ(path, generated)) lines.push_back("  " + path + ": " + value + "\n");
  }
  std::sort(lines.begin(), lines.end());
  std::string out = std::string(kind.plural) + "\n";
  for (const auto& line : lines) out += line;
  return out;
}

// Objects are compared only in the version in which they are stored.
bool is_ignored(const objects::View& view, const schema::Kind& kind) {
  const auto stored = view.find_stored_kind(kind.group, kind.plural);
  return kind.plural == "events" || (stored && stored->version != kind.version);
}

std::string end_state_of(const objects::View& view) {
  std::vector<std::string> texts;
  const auto kinds = view.kinds();
  for (const auto& kind : *kinds) {
    if (is_ignored(view, kind)) continue;
    view.each(kind, "", [&](const objects::BoxPtr& box) {
      texts.push_back(text_of(kind, *box));
      return true;
    });
  }
  std::sort(texts.begin(), texts.end());
  std::string out;
  for (const auto& text : texts) out += text;
  return out;
}

// Objects that are kept for rollbacks only. How many there are depends on what happened before.
bool is_history(const schema::Kind& kind) {
  return kind.plural == "replicasets" || kind.plural == "controllerrevisions";
}

std::string shape_of(const objects::View& view) {
  std::string out;
  std::vector<std::string> specs;
  const auto kinds = view.kinds();
  for (const auto& kind : *kinds) {
    if (is_ignored(view, kind) || is_history(kind)) continue;
    size_t count = 0;
    view.each(kind, "", [&](const objects::BoxPtr& box) {
      ++count;
      if (kind.plural != "pods") return true;
      auto& spec = specs.emplace_back("pod\n");
      for (const auto& [path, value] : leaves(tree_of(kind, *box)))
        if (path.starts_with("spec.") && path != "spec.nodeName")
          spec += "  " + path + ": " + value + "\n";
      return true;
    });
    if (count > 0) out += std::to_string(count) + " " + std::string(kind.plural) + "\n";
  }
  std::sort(specs.begin(), specs.end());
  for (const auto& spec : specs) out += spec;
  return out;
}

std::string dangling_in(const objects::View& view) {
  std::set<std::string> uids;
  const auto kinds = view.kinds();
  const auto each = [&](const auto& visit) {
    for (const auto& kind : *kinds)
      view.each(kind, "", [&](const objects::BoxPtr& box) {
        visit(kind, objects::metadata_of(kind, *box));
        return true;
      });
  };
  each([&](const auto&, const auto& metadata) { uids.insert(metadata.uid); });
  std::string out;
  each([&](const auto& kind, const auto& metadata) {
    for (const auto& owner : metadata.ownerReferences)
      if (!uids.contains(owner.uid))
        out += std::string(kind.plural) + " " + metadata.name + " still has the owner " +
               owner.kind + " " + owner.name + ", which does not exist\n";
  });
  return out;
}

// Returns the names of the objects written since then, each once; empty if there are none.
std::string written_since(const Model& model, Revision since) {
  auto changes = model.store().window().changes_since(since, "", writes_reported_max);
  if (!changes.ok()) return " much";
  std::set<std::string> keys;
  for (const auto& change : changes->changes)
    keys.insert((change.after ? change.after : change.before)->key);
  std::string out;
  for (const auto& key : keys) out += " " + key;
  return out;
}

}  // namespace

bool may_differ(const std::string& path, bool generated) {
  if (generated && path == "metadata.name") return true;
  // Managed fields name an owner reference by the owner's uid.
  if (path.find("k:{\"uid\"") != std::string::npos) return true;
  for (const char* end :
       {"uid", "Time", "Timestamp", "].time", "finishedAt", ".generation", "observedGeneration"}) {
    if (ends_in(path, end)) return true;
  }
  return false;
}

bool records_the_past(const std::string& path) {
  if (path.starts_with("status.conditions")) return !path.ends_with(".status");
  return path.starts_with("metadata.managedFields") || path.ends_with("/revision") ||
         path.ends_with("template-generation");
}

std::string content_of(const objects::View& view) {
  std::multiset<std::string> lines;
  const auto kinds = view.kinds();
  for (const auto& kind : *kinds) {
    if (is_ignored(view, kind) || kind.plural == "controllerrevisions") continue;
    view.each(kind, "", [&](const objects::BoxPtr& box) {
      const auto& metadata = objects::metadata_of(kind, *box);
      if (is_history(kind) && !metadata.ownerReferences.empty()) return true;
      for (const auto& [path, value] : leaves(tree_of(kind, *box)))
        if (!may_differ(path, !metadata.generateName.empty()) && !records_the_past(path))
          lines.insert(std::string(kind.plural) + " " + path + ": " + value + "\n");
      return true;
    });
  }
  std::string out;
  for (const auto& line : lines) out += line;
  return out;
}

Run play(const Scenario& scenario, uint64_t seed, const MakeFaults& faults,
         const FinalStep& final_step) {
  StoryRunner runner(scenario.rows, seed);
  World& world = runner.world();
  world.set_quiet(quiet);
  if (faults) world.set_faults(faults(world));
  Run run;
  for (const auto& block : blocks_of(scenario.text)) {
    auto answer = runner.run(block);
    bool question = block.starts_with("show") || block.starts_with("count");
    if (!answer.empty() && !question) run.trouble += block + answer;
  }
  if (final_step) final_step(world);
  (void)world.run();  // the reactions to the last command are tested with faults, too
  world.set_faults({});
  if (!world.run()) run.trouble += "it never came to rest\n";
  auto before = world.model().view().revision();
  world.run_for(rest);
  auto written = written_since(world.model(), before);
  if (!written.empty()) run.trouble += "it came to rest and then wrote again:" + written + "\n";
  for (const auto& blind : world.blind_writes()) run.trouble += blind + "\n";
  if (world.late_commits() > 0) run.trouble += "a write of an earlier epoch was committed\n";
  run.end_state = end_state_of(world.model().view());
  run.shape = shape_of(world.model().view());
  run.dangling = dangling_in(world.model().view());
  run.proposals = world.proposals();
  run.notifications = world.notifications();
  return run;
}

}  // namespace shoal::controllers::testing
