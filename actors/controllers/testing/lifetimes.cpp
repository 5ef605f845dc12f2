// Properties that concern objects which are deleted, replaced by others with the same name, or
// changed back.

#include <sstream>

#include "actors/api/writes/registry/write.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/properties.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers::testing {
namespace {

constexpr uint64_t deletions_max = 5;  // number of writes after which owners are deleted

// A scenario that runs for a certain time has another result when its objects are created later.
bool depends_on_time(const Scenario& scenario) {
  return scenario.text.find("\nrun ") != std::string::npos;
}

// Returns the objects of the first block, `given`.
std::vector<Given> first_objects(const Scenario& scenario, World& world) {
  std::istringstream lines(scenario.text);
  std::string yaml;
  for (std::string line; std::getline(lines, line) && !line.empty();)
    if (line != "given") yaml += line + "\n";
  auto objects = objects_of(yaml, world.clock().wall(), *world.kinds());
  return objects.ok() ? std::move(*objects) : std::vector<Given>();
}

// The primary objects that the scenario creates before its first `run`.
std::vector<Given> given_primaries(const Scenario& scenario, World& world) {
  std::istringstream lines(beginning_of(scenario).text);
  std::string yaml;
  bool given = false;
  for (std::string line; std::getline(lines, line);) {
    if (given) yaml += line + "\n";
    if (line == "given" && !yaml.empty()) yaml += "---\n";
    given = line == "given" || (given && !line.empty());
  }
  auto all = objects_of(yaml, world.clock().wall(), *world.kinds());
  if (!all.ok()) return {};
  std::erase_if(*all, [&](const Given& object) {
    return std::ranges::count(scenario.primaries, object.kind.get()) == 0;
  });
  return std::move(*all);
}

// Returns false if the API refuses it, as for the namespace `default`.
bool remove(World& world, const ObjectName& name, objects::Propagation propagation) {
  Model& model = world.model();
  api::RemoveOptions options;
  options.propagation = propagation;
  return model
      .commit(api::plan_remove(model.context(), model.view(), *name.kind, name.namespace_,
                               name.name, options))
      .ok();
}

// Deletes the primary objects and creates them again, with other uids. Returns their number.
size_t replace_primaries(const Scenario& scenario, World& world, bool rest_between) {
  auto primaries = given_primaries(scenario, world);
  for (auto& object : primaries) {
    auto& metadata = objects::metadata_of(*object.kind, object.object);
    make_room_for_namesake(world, {object.kind, metadata.namespace_, metadata.name}, rest_between);
    metadata.uid.clear();
    world.model().put(*object.kind, std::move(object.object));
  }
  return primaries.size();
}

std::string judge_shape(const std::string& what, const Run& wanted, const Run& run) {
  std::string wrong = run.trouble + run.dangling;
  if (run.shape != wanted.shape) wrong += "another result:\n" + difference(wanted.shape, run.shape);
  return wrong.empty() ? "" : what + ": " + wrong;
}

}  // namespace

Scenario beginning_of(const Scenario& scenario) {
  Scenario beginning = scenario;
  const auto run = scenario.text.find("\nrun");
  if (run != std::string::npos) beginning.text.resize(scenario.text.find('\n', run + 1) + 1);
  return beginning;
}

std::vector<ObjectName> primaries_in(const Scenario& scenario, World& world) {
  return all_primaries({.primaries = scenario.primaries}, world.model().view());
}

std::string delete_owners_early(const Scenario& scenario) {
  const Scenario beginning = beginning_of(scenario);
  const Run calm = play(beginning);
  std::string wrong;
  size_t deleted = 0;
  // Most of the first proposals only raise the epochs of the shards.
  const uint64_t first = std::min<uint64_t>(scenario.rows.size(), calm.proposals);
  const uint64_t step = std::max<uint64_t>(1, (calm.proposals - first) / deletions_max);
  Reach reach;
  for (uint64_t k = first; k <= calm.proposals; k += step) reach.writes.push_back(k);
  const auto delete_primaries = [&](World& world, objects::Propagation way) {
    for (const auto& name : primaries_in(scenario, world)) deleted += remove(world, name, way);
  };
  for (const auto& trial : early_deletions(reach, delete_primaries)) {
    const Run run = play(beginning, trial.seed, trial.faults);
    if (!run.trouble.empty() || !run.dangling.empty())
      wrong += trial.what + ": " + run.trouble + run.dangling;
  }
  return deleted == 0 ? "the scenario has no primary object at its first run\n" : wrong;
}

void make_room_for_namesake(World& world, const ObjectName& name, bool rest_between) {
  constexpr int reconciles_max = 2'000;
  const auto exists = [&] {
    return world.model().view().get(*name.kind, name.namespace_, name.name) != nullptr;
  };
  remove(world, name, objects::Propagation::background);
  for (int i = 0; i < reconciles_max && exists(); ++i) world.run_for(1ms);
  // As if a user had removed the finalizers that still hold it.
  if (exists()) world.model().drop(*name.kind, name.namespace_, name.name);
  // Nodes do not own their pods: a new node with the same name takes them over, unless they have
  // been collected by then.
  if (rest_between && name.kind->plural != "nodes") (void)world.run();
}

std::string replace_by_namesakes(const Scenario& scenario) {
  size_t replaced = 0;
  const Scenario beginning = beginning_of(scenario);
  const auto replace = [&](bool rest_between) {
    return play(beginning, 1, {},
                [&](World& world) { replaced = replace_primaries(scenario, world, rest_between); });
  };
  const auto wrong = judge_shape("replaced at once", replace(true), replace(false));
  return replaced == 0 ? "the scenario gives no primary object before its first run\n" : wrong;
}

std::string return_to_first_version(const Scenario& scenario) {
  if (depends_on_time(scenario)) return "";
  for (const char* command : {"\ndelete ", "\ndrop ", "\nstatus "})
    if (scenario.text.find(command) != std::string::npos) return "";
  const Run run = play(scenario, 1, {}, [&](World& world) {
    Model& model = world.model();
    for (auto& object : first_objects(scenario, world)) {
      const auto metadata = objects::metadata_of(*object.kind, object.object);
      if (object.kind->plural == "pods") continue;  // their specs cannot be changed
      (void)model.commit(api::plan_update(model.context(), model.view(), *object.kind,
                                          metadata.namespace_, metadata.name,
                                          std::move(object.object), api::Part::main));
    }
  });
  return judge_shape("changed back", play(beginning_of(scenario)), run);
}

}  // namespace shoal::controllers::testing
