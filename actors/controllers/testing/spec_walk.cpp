// Properties that concern changes which others make to the objects of a controller.

#include <set>

#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/properties.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers::testing {
namespace {

constexpr std::string_view writer_annotation = "example.com/rival";

// Replaces an object without a resource version. Returns false if the API refuses it.
bool replace_object(Model& model, const ObjectName& name, const json::Value& tree) {
  // A controller may name custom resources by a placeholder for their kind, which has no version.
  const auto defined = model.view().find_stored_kind(name.kind->group, name.kind->plural);
  const schema::Kind& kind = defined ? *defined : *name.kind;
  schema::Box next(*kind.structure);
  return schema::decode_json_tree(tree, *kind.structure, next.get()).ok() &&
         model
             .commit(api::plan_update(model.context(), model.view(), kind, name.namespace_,
                                      name.name, std::move(next), api::Part::main))
             .ok();
}

struct SpecWalk {
  const Scenario& scenario;
  size_t accepted = 0;
  std::string wrong = "";

  void visit(World& world, const ObjectName& name) {
    const auto stored = world.model().view().get(*name.kind, name.namespace_, name.name);
    if (!stored) return;
    json::Value tree = tree_of(*name.kind, *stored);
    const json::Value original = tree;
    // Every object has at least this property.
    auto& metadata = *tree.find("metadata");
    auto* labels = metadata.find("labels");
    (labels ? *labels : metadata.set("labels", {})).set("example.com/walk", "a");
    Scalars scalars;
    find_scalars(tree, "", scalars);
    replace_object(world.model(), name, original);  // admission completes a given object
    (void)world.run();
    std::string before = content_of(world.model().view());
    for (const auto& [path, value] : scalars) {
      const std::string property = std::string(name.kind->plural) + path;
      if (scenario.text.find("# irreversible: " + property + " ") != std::string::npos) continue;
      const json::Value first = std::exchange(*value, other_than(*value));
      const bool changed = replace_object(world.model(), name, tree);
      *value = first;
      if (!changed) continue;
      ++accepted;
      if (!world.run()) wrong += property + " was changed: it never came to rest\n";
      // The API does not let some changes be undone, such as a new toleration of a pod.
      if (!replace_object(world.model(), name, original)) return;
      if (!world.run()) wrong += property + " was changed back: it never came to rest\n";
      std::string after = content_of(world.model().view());
      if (after != before) wrong += property + " was changed back:\n" + difference(before, after);
      before = std::move(after);
    }
  }
};

// Adds an annotation to each object that a controller is about to write, once for each controller.
struct ConcurrentWriter {
  struct Mark {
    std::string key, uid, annotation;
    auto operator<=>(const Mark&) const = default;
  };
  std::set<Mark> marks;

  static std::pair<schema::KindPtr, objects::BoxPtr> find(const Model& model,
                                                          const std::string& key) {
    const auto kind = kind_of_key(model.view(), key);
    const auto parts = objects::split_key(key);
    return {kind, model.view().get(*kind, parts.namespace_, parts.name)};
  }

  void write_before(Model& model, const log::Transaction& transaction) {
    const auto annotation = std::string(writer_annotation) + "-" +
                            transaction.user.substr(transaction.user.rfind(':') + 1);
    for (const auto& write : transaction.writes) {
      const auto [kind, stored] = find(model, write.key);
      if (!stored || kind->plural == "events") continue;
      schema::Box next = stored->clone();
      auto& metadata = objects::metadata_of(*kind, next);
      if (!marks.insert({write.key, metadata.uid, annotation}).second) continue;
      metadata.annotations[annotation] = "true";
      model.put(*kind, std::move(next));
    }
  }

  std::string lost(const Model& model) const {
    std::string wrong;
    for (const auto& mark : marks) {
      const auto [kind, stored] = find(model, mark.key);
      if (!stored) continue;
      const auto& metadata = objects::metadata_of(*kind, *stored);
      if (metadata.uid == mark.uid && !metadata.annotations.get(mark.annotation))
        wrong += mark.key + " has lost the annotation " + mark.annotation + "\n";
    }
    return wrong;
  }
};

}  // namespace

json::Value other_than(const json::Value& value) {
  if (value.is_integer()) return value.integer() + 1;
  if (value.kind() == json::Kind::boolean) return !value.boolean();
  std::string text(value.text_or_empty());
  const size_t digit = text.find_last_of("012345678");
  if (digit == text.npos) return text + "x";
  ++text[digit];
  return text;
}

void find_scalars(json::Value& value, const std::string& path, Scalars& out) {
  if (path == ".status" ||
      (path.starts_with(".metadata.") && !path.starts_with(".metadata.labels")))
    return;
  if (value.is_object()) {
    for (auto& member : value.members()) find_scalars(member.value, path + "." + member.key, out);
  } else if (value.is_array()) {
    for (auto& element : value.elements()) find_scalars(element, path + "[]", out);
  } else if (!value.is_null()) {
    out.emplace_back(path, &value);
  }
}

std::string change_each_property_and_back(const Scenario& scenario) {
  SpecWalk walk{scenario};
  const Run run = play(beginning_of(scenario), 1, {}, [&](World& world) {
    (void)world.run();
    world.set_quiet(20s);  // no write is refused, so nobody waits for a long backoff
    for (const auto& name : primaries_in(scenario, world)) walk.visit(world, name);
  });
  return walk.accepted == 0 ? "no property could be changed\n" : walk.wrong + run.trouble;
}

std::string keep_concurrent_updates(const Scenario& scenario) {
  ConcurrentWriter writer;
  std::string wrong;
  const auto faults = [&](World& world) {
    return Faults{
        .committing = [&](const auto& next) { writer.write_before(world.model(), next); }};
  };
  const Run run = play(scenario, 1, faults, [&](World& world) {
    (void)world.run();
    if (scenario.text.find("# replaces annotations") == std::string::npos)
      wrong = writer.lost(world.model());
  });
  return wrong + run.trouble + difference(play(scenario).shape, run.shape);
}

}  // namespace shoal::controllers::testing
