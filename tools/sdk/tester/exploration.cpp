// The ending `exploration`. The changes add up, so that the last call differs from the first one in
// every field.

#include <fmt/format.h>

#include "actors/controllers/testing/properties.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr size_t explored_objects_max = 6;
constexpr size_t explored_fields_max = 40;  // of one object

}  // namespace

void Exploration::play() {
  Cluster& cluster = run_.cluster_;
  size_t explored = 0;
  std::optional<Stored> first_primary;  // with its changes
  // The primary objects come first, because the number of objects is limited.
  for (const bool explores_primaries : {true, false})
    for (const auto& key : run_.applied_) {
      const Stored object = cluster.at(key);
      if (!object || cluster.is_primary({object.tree}) != explores_primaries) continue;
      if (object.name.kind->kind == "CustomResourceDefinition") continue;

      if (explored < explored_objects_max) change_each_field(object);
      ++explored;
      if (explores_primaries && !first_primary) first_primary = cluster.at(key);
    }

  if (!run_.over() && first_primary && *first_primary) add_copy(*first_primary);
}

// A change is undone if the API refuses it, or if it makes a reconcile fail.
void Exploration::change_each_field(const Stored& object) {
  Cluster& cluster = run_.cluster_;
  json::Value tree = as_written(object.tree);
  controllers::testing::Scalars scalars = changeable_scalars(tree);
  if (scalars.size() > explored_fields_max) scalars.resize(explored_fields_max);

  for (const auto& [path, value] : scalars) {
    if (run_.over()) return;
    const size_t failing_before = run_.relay_->report().failing_count;
    const json::Value old = *value;
    *value = controllers::testing::other_than(old);

    const Status patched = cluster.patch(object.name, tree);
    if (patched.ok()) {
      const std::string text = fields_of(*value).begin()->second;
      run_.tell("user", fmt::format("set {} of {} to {}", path.substr(1), id_of(tree).title(),
                                    shortened(text)));
      cluster.world().run_for(quiet);
      if (run_.relay_->report().failing_count <= failing_before) continue;
    }

    *value = old;
    (void)cluster.patch(object.name, tree);
    cluster.world().run_for(quiet);
  }
}

void Exploration::add_copy(const Stored& primary) {
  scenario::Object copy{as_written(primary.tree)};
  set_name(copy.tree, copy.name() + "-2");
  const Status applied = run_.apply(copy, ending_step);
  if (!applied.ok()) return;
  run_.tell("user", "apply " + copy.title() + ", a copy");
  run_.await_reaction();
}

}  // namespace shoal::tester
