// The commands of stories.

#include "actors/controllers/framework/admit.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/testing/notation.hpp"
#include "actors/controllers/testing/story.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/model/patch/patch.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers::testing {
namespace {

struct Place {
  schema::KindPtr kind;
  std::string namespace_, name;
};

// Parses KIND NS/NAME, or KIND NAME for cluster-scoped kinds.
Result<Place> place_of(const std::string& kind, const std::string& name, const KindTable& kinds) {
  Place place;
  place.kind = kind_named(kind, kinds);
  if (!place.kind) return Status(Code::bad_request, "no kind " + kind);
  auto slash = name.find('/');
  if (slash != name.npos) place.namespace_ = name.substr(0, slash);
  place.name = slash == name.npos ? name : name.substr(slash + 1);
  return place;
}

std::string reported(const Status& status) {
  return status.ok() ? "" : status.to_string() + "\n";
}

std::string full_name(const meta::ObjectMeta& metadata) {
  return (metadata.namespace_.empty() ? "" : metadata.namespace_ + "/") + metadata.name;
}

bool under(const std::string& leaf, const std::string& path) {
  return leaf.starts_with(path) &&
         (leaf.size() == path.size() || leaf[path.size()] == '.' || leaf[path.size()] == '[');
}

const ControllerRow* row_named(const std::vector<ControllerRow>& rows, const std::string& name) {
  for (const auto& row : rows) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

}  // namespace

StoryRunner::StoryRunner(std::span<const ControllerRow> rows, uint64_t seed, Faults faults)
    : rows_(rows.begin(), rows.end()), world_(rows_, seed, std::move(faults)), random_(seed) {}

std::string StoryRunner::given(const std::string& body) {
  auto objects = objects_of(body, world_.clock().wall(), *world_.kinds());
  if (!objects.ok()) return reported(objects.status());
  for (auto& given : *objects) world_.model().put(*given.kind, std::move(given.object));
  return "";
}

std::string StoryRunner::reconcile(Words words, bool write) {
  bool full = !words.empty() && words.front() == "full";
  if (full) words.erase(words.begin());
  if (words.size() < 2) return "which controller, and which object?\n";
  const auto* row = row_named(rows_, words[0]);
  if (!row) return "no controller " + words[0] + "\n";
  auto place = place_of(words.size() > 2 ? words[2] : std::string(row->primaries.front()->plural),
                        words[1], *world_.kinds());
  if (!place.ok()) return reported(place.status());
  ObjectName name{place->kind, place->namespace_, place->name};
  objects::View view = world_.model().view();
  const std::string key = std::string(row->name) + " " + name.path();
  LastPlan& last = last_[key];
  auto [times, first_reconcile] = times_.try_emplace(key);
  times->second.begin_reconcile(world_.clock().wall(), world_.clock().mono(), first_reconcile);
  const auto usage = world_.usage();
  Inputs inputs{world_.clock().wall(), random_.next(),        std::exchange(last, {}),
                &times->second,        world_.tokens().get(), usage.get()};
  auto plan = checked_reconcile(*row, view, name, inputs);
  std::string out = print(plan, view, full);
  if (!write) return out;
  api::WriteContext context;
  context.caller = caller_of(*row);
  context.now = inputs.now;
  context.seed = random_.next();
  auto admitted = admit(context, view, plan);
  last = std::move(admitted.settled);
  for (const auto& refused : last.reasons)
    out += "refused: " + refused.why + ": " + refused.status.to_string() + "\n";
  for (auto& proposal : admitted.proposals) {
    auto outcome = world_.model().commit(std::move(proposal.transaction));
    if (outcome.committed()) {
      ++last.committed;
    } else {
      out += "refused: " + proposal.why + ": " + store::to_status(outcome).to_string() + "\n";
      add_refusal(last, proposal.why, store::to_status(outcome));
    }
  }
  return out;
}

std::string StoryRunner::patch(const Words& words, const std::string& body, bool status) {
  if (words.size() < 2) return "which object?\n";
  auto place = place_of(words[0], words[1], *world_.kinds());
  auto change = yaml::parse(body);
  if (!place.ok() || !change.ok()) return reported(place.ok() ? change.status() : place.status());
  const auto& kind = *place->kind;
  auto& model = world_.model();
  auto stored = model.view().get(kind, place->namespace_, place->name);
  if (!stored) return words[1] + " is not there\n";
  if (status) {
    json::Value wrapped;
    wrapped.set("status", std::move(*change));
    *change = std::move(wrapped);
  }
  auto tree = shoal::patch::apply_merge_patch(tree_of(kind, *stored), *change);
  schema::Box next(*kind.structure);
  auto decoded =
      schema::decode_json_tree(tree, *kind.structure, next.get(), {schema::Strictness::strict});
  if (!decoded.ok()) return reported(decoded);
  if (!status)
    return reported(
        model.commit(api::plan_update(model.context(), model.view(), kind, place->namespace_,
                                      place->name, std::move(next), api::Part::main)));
  model.put(kind, std::move(next));
  return "";
}

std::string StoryRunner::remove(const Words& words) {
  if (words.size() < 3) return "which object?\n";
  auto place = place_of(words[1], words[2], *world_.kinds());
  if (!place.ok()) return reported(place.status());
  auto& model = world_.model();
  if (words[0] == "drop") {
    model.drop(*place->kind, place->namespace_, place->name);
    return "";
  }
  api::RemoveOptions options;
  if (words.size() > 3)
    options.propagation = words[3] == "orphan"       ? objects::Propagation::orphan
                          : words[3] == "background" ? objects::Propagation::background
                                                     : objects::Propagation::foreground;
  return reported(model.commit(api::plan_remove(model.context(), model.view(), *place->kind,
                                                place->namespace_, place->name, options)));
}

std::string StoryRunner::show(const Words& words) {
  const auto found = words.empty() ? nullptr : kind_named(words[0], *world_.kinds());
  if (!found) return "show what?\n";
  const auto& kind = *found;
  size_t first_path = words.size() > 1 && words[1].find('/') != std::string::npos ? 2 : 1;
  if (!kind.namespaced && words.size() > 1) first_path = 2;
  std::string out;
  world_.model().view().each(kind, "", [&](const objects::BoxPtr& box) {
    std::string name = full_name(objects::metadata_of(kind, *box));
    if (first_path == 2 && name != words[1] && words[1] != "*") return true;
    out += name + "\n";
    for (const auto& [path, value] : leaves(tree_of(kind, *box))) {
      bool wanted = first_path == words.size();
      for (size_t i = first_path; i < words.size(); ++i) wanted |= under(path, words[i]);
      if (wanted && first_path < words.size()) out += "  " + path + ": " + value + "\n";
    }
    return true;
  });
  return out.empty() ? "none\n" : out;
}

std::string StoryRunner::count(const Words& words) {
  const auto found = words.empty() ? nullptr : kind_named(words[0], *world_.kinds());
  if (!found) return "count what?\n";
  const auto& kind = *found;
  std::map<std::string, size_t> counts;
  world_.model().view().each(kind, "", [&](const objects::BoxPtr& box) {
    std::string value;
    if (words.size() > 1) {
      for (const auto& [path, leaf] : leaves(tree_of(kind, *box)))
        if (path == words[1]) value = leaf;
    }
    ++counts[value];
    return true;
  });
  std::string out;
  for (const auto& [value, n] : counts)
    out += std::to_string(n) + (value.empty() ? "" : " " + value) + "\n";
  return out.empty() ? "0\n" : out;
}

std::string StoryRunner::control(const Words& words) {
  const auto& verb = words[0];
  if (verb == "crash") {
    world_.crash_controllers();
    return "";
  }
  if (verb == "kubelet" && words.size() == 2) {
    world_.set_kubelet(words[1] == "on");
    return "";
  }
  if (verb == "run" && words.size() == 1) return world_.run() ? "" : "it never came to rest\n";
  if (words.size() != 2) return "no command " + verb + "\n";
  if (verb == "leader") {
    world_.set_leader(words[1] == "on");
    return "";
  }
  if (verb == "load") {
    world_.set_load(std::stoll(words[1]));
    return "";
  }
  auto duration = duration_of(words[1]);
  if (!duration.ok()) return reported(duration.status());
  if (verb == "run") {
    world_.run_for(*duration);
    return "";
  }
  if (verb == "advance") {
    world_.clock().advance(*duration);
    return "";
  }
  return "no command " + verb + "\n";
}

}  // namespace shoal::controllers::testing
