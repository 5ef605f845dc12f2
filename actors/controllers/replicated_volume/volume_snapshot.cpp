#include "actors/controllers/replicated_volume/volume_snapshot.hpp"

#include <algorithm>

#include "actors/controllers/attach_detach/csi_volume.hpp"
#include "actors/controllers/replicated_volume/parts.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/custom/custom_kind.hpp"

namespace shoal::controllers::replicated_volume {
namespace {

using json::Members;
using json::text_at;

constexpr const char* snapshot_api = "snapshot.storage.k8s.io/v1";
constexpr const char* default_class_key = "snapshot.storage.kubernetes.io/is-default-class";
constexpr const char* content_finalizer =
    "snapshot.storage.kubernetes.io/volumesnapshotcontent-bound-protection";

// The definitions may be installed at any time. These stand-ins say which keys to watch.
struct SnapshotKinds {
  static schema::Kind named(std::string_view name, std::string_view plural) {
    auto kind = custom::unknown_kind(name == "VolumeSnapshot");
    kind.group = snapshot_group;
    kind.api_version = snapshot_api;
    kind.kind = name;
    kind.plural = plural;
    return kind;
  }
  schema::Kind snapshot = named("VolumeSnapshot", "volumesnapshots");
  schema::Kind content = named("VolumeSnapshotContent", "volumesnapshotcontents");
  schema::Kind snapshot_class = named("VolumeSnapshotClass", "volumesnapshotclasses");
};
const SnapshotKinds& snapshot_kinds() {
  static const SnapshotKinds all;
  return all;
}

// An object of one of these kinds, with its JSON parsed.
struct Parsed {
  schema::KindPtr kind;
  custom::CustomResource object;
  json::Value spec = json::parse_or_null(object.spec.text());
  json::Value status = json::parse_or_null(object.status.text());
  json::Value others = json::parse_or_null(object.otherMembers.text());

  std::string source(const char* key) const { return text_at(spec, {"source", key}); }
  std::string snapshot_ref(const char* key) const {
    return text_at(spec, {"volumeSnapshotRef", key});
  }
  schema::Box box() const {
    const auto text = [](const json::Value& value) {
      return value.is_null() ? api::Json() : api::Json::trusted(json::print(value));
    };
    auto next = object;
    next.spec = text(spec);
    next.status = text(status);
    next.otherMembers = text(others);
    return schema::Box::of(std::move(next));
  }
};

schema::KindPtr served(const View& view, const schema::Kind& stand_in) {
  return view.find_stored_kind(snapshot_group, stand_in.plural);
}

std::optional<Parsed> get_parsed(const View& view, const ObjectName& name) {
  const auto kind = served(view, *name.kind);
  const auto box = kind ? view.get(*kind, name.namespace_, name.name) : nullptr;
  if (!box) return std::nullopt;
  return Parsed{kind, box->as<custom::CustomResource>()};
}

std::vector<Parsed> list_parsed(const View& view, const schema::Kind& stand_in) {
  std::vector<Parsed> all;
  if (const auto kind = served(view, stand_in))
    view.each(*kind, "", [&](const objects::BoxPtr& box) {
      all.push_back({kind, box->as<custom::CustomResource>()});
      return true;
    });
  return all;
}

Plan set_status(Parsed parsed, const json::Value& status) {
  if (parsed.status == status) return {};
  parsed.status = status;
  return plan_of(objects::update_status_of(*parsed.kind, parsed.box()), "report the snapshot");
}

ObjectName content_of(const Parsed& snapshot) {
  const std::string named = snapshot.source("volumeSnapshotContentName");
  return {&snapshot_kinds().content, "",
          named.empty() ? "snapcontent-" + snapshot.object.metadata.uid : named};
}

ObjectName snapshot_of(const Parsed& content) {
  return {&snapshot_kinds().snapshot, content.snapshot_ref("namespace"),
          content.snapshot_ref("name")};
}

// A tenant can name any content, so the content must name the snapshot too.
bool belongs_to(const Parsed& content, const Parsed& snapshot) {
  const auto& metadata = snapshot.object.metadata;
  const std::string uid = content.snapshot_ref("uid");
  return text_at(content.spec, "driver") == driver_name && (uid.empty() || uid == metadata.uid) &&
         snapshot_of(content) ==
             ObjectName{&snapshot_kinds().snapshot, metadata.namespace_, metadata.name};
}

std::string data_name(const Parsed& content) {
  const std::string named = content.source("snapshotHandle");
  return named.empty() ? "snapshot-" + content.object.metadata.uid : named;
}

Plan install(const View& view) {
  if (!view.derived<Space>()->pool_problem().empty()) return {};
  if (Plan plan = plan_snapshot_definitions(view); !plan.empty()) return plan;
  Parsed made{served(view, snapshot_kinds().snapshot_class)};
  if (!made.kind || view.get(*made.kind, "", pool_name)) return {};
  made.object.metadata.name = pool_name;
  made.object.metadata.annotations[default_class_key] = "true";  // each driver has a default
  made.others = Members{{"driver", driver_name}, {"deletionPolicy", "Delete"}};
  return plan_of(objects::create_of(*made.kind, made.box()), "the pool can store snapshots");
}

std::optional<Parsed> class_for(const View& view, const Parsed& snapshot) {
  if (const auto name = text_at(snapshot.spec, "volumeSnapshotClassName"); !name.empty())
    return get_parsed(view, {&snapshot_kinds().snapshot_class, "", name});
  for (const Parsed& each : list_parsed(view, snapshot_kinds().snapshot_class))
    if (const auto* mark = each.object.metadata.annotations.get(default_class_key);
        mark && *mark == "true" && text_at(each.others, "driver") == driver_name)
      return each;
  return std::nullopt;
}

Plan create_content(const View& view, const Parsed& snapshot) {
  const auto& metadata = snapshot.object.metadata;
  const std::string claim_name = snapshot.source("persistentVolumeClaimName");
  const auto claim = view.get<Claim>(metadata.namespace_, claim_name);
  const auto volume = claim ? bound_volume(view, *claim) : Typed<PersistentVolume>();
  const auto its_class = class_for(view, snapshot);
  Parsed made{served(view, snapshot_kinds().content)};
  if (claim_name.empty() || !view.derived<Space>()->pool || (volume && has_csi_driver(*volume)) ||
      (its_class && text_at(its_class->others, "driver") != driver_name))
    return {};
  const auto data = data_of_claim(view, metadata.namespace_, claim_name);
  if (!data.ok() || !its_class || !made.kind)
    return {.reports = {{true, "SnapshotContentCreationFailed",
                         data.ok() ? "its VolumeSnapshotClass does not exist"
                                   : data.status().message()}},
            .requeue_after = source_retry};
  made.object.metadata.name = content_of(snapshot).name;
  made.spec = Members{{"driver", driver_name},
                      {"deletionPolicy", text_at(its_class->others, "deletionPolicy")},
                      {"source", Members{{"volumeHandle", data->metadata.name}}},
                      {"sourceVolumeMode", "Filesystem"},
                      {"volumeSnapshotClassName", its_class->object.metadata.name}};
  made.spec.set("volumeSnapshotRef", Members{{"apiVersion", snapshot_api},
                                             {"kind", "VolumeSnapshot"},
                                             {"namespace", metadata.namespace_},
                                             {"name", metadata.name},
                                             {"uid", metadata.uid}});
  return plan_of(objects::create_of(*made.kind, made.box()), "take the snapshot");
}

Plan plan_snapshot(const View& view, const Parsed& snapshot) {
  if (is_terminating(snapshot.object.metadata)) return {};
  auto content = get_parsed(view, content_of(snapshot));
  // A second copy would show another instant.
  if (!content && !snapshot.status.find("boundVolumeSnapshotContentName"))
    return create_content(view, snapshot);
  if (!content || !belongs_to(*content, snapshot)) return {};
  if (content->snapshot_ref("uid").empty()) {
    content->spec.find("volumeSnapshotRef")->set("uid", snapshot.object.metadata.uid);
    return plan_of(objects::update_of(*content->kind, content->box()), "bind the content");
  }
  json::Value status = Members{{"boundVolumeSnapshotContentName", content->object.metadata.name},
                               {"readyToUse", json::is_true_at(content->status, {"readyToUse"})}};
  if (const int64_t ns = json::integer_at(content->status, "creationTime"))
    status.set("creationTime", api::Time::from_unix_ns(ns).to_string());
  if (const int64_t bytes = json::integer_at(content->status, "restoreSize"))
    status.set("restoreSize", api::Quantity::bytes(bytes).to_string());
  if (const auto* error = content->status.find("error")) status.set("error", *error);
  return set_status(snapshot, status);
}

// Clients let the source continue when they see a creationTime, so only a complete copy has one.
Plan report_content(const Space& space, const Parsed& content, WallTime now) {
  const ReplicatedVolume* data = space.find(data_name(content));
  const bool is_ready = data && space.is_usable(*data);
  const bool waits = data && space.awaits_room(*data);
  json::Value status = content.status;
  status.set("readyToUse", is_ready);
  status.erase("error");
  if (is_ready && !status.find("snapshotHandle")) {
    status.set("snapshotHandle", data->metadata.name);
    status.set("restoreSize", data->spec.bytes);
    status.set("creationTime", int64_t(now.time_since_epoch().count()));
  }
  const std::string error = !data || space.is_lost(*data)
                                ? "the storage pool does not have the data"
                            : waits ? space.refusal(*data)
                                    : data->status.problem;
  if (!error.empty()) status.set("error", Members{{"message", error}});
  Plan plan = set_status(content, status);
  if (waits) plan.requeue_after = source_retry;
  return plan;
}

Plan fill_content(const Space& space, const Parsed& content, WallTime now) {
  const ReplicatedVolume* data = space.find(data_name(content));
  const ReplicatedVolume* source = space.find(content.source("volumeHandle"));
  if (!source || !space.is_usable(*source) || content.status.find("snapshotHandle") ||
      (data &&
       (data->status.reservedBytes > 0 || data->spec.bytes >= source->status.reservedBytes)))
    return report_content(space, content, now);
  ReplicatedVolume next = data ? *data : new_replicated_volume(data_name(content), 0);
  next.spec.source = source->metadata.name;
  next.spec.bytes = source->status.reservedBytes;
  return plan_of(data ? objects::update_of(next) : objects::create_of(next), "ask for a copy");
}

Plan plan_content(const View& view, Parsed content, WallTime now) {
  if (text_at(content.spec, "driver") != driver_name) return {};
  auto& metadata = content.object.metadata;
  const auto snapshot = get_parsed(view, snapshot_of(content));
  const bool is_used = snapshot && belongs_to(content, *snapshot);
  const bool deletes = text_at(content.spec, "deletionPolicy") == "Delete";
  const auto space = view.derived<Space>();
  if (!is_terminating(metadata)) {
    if (!std::ranges::count(metadata.finalizers, content_finalizer)) {
      metadata.finalizers.emplace_back(content_finalizer);
      return plan_of(objects::update_of(*content.kind, content.box()), "protect the content");
    }
    if (is_used || !deletes || content.snapshot_ref("uid").empty())
      return fill_content(*space, content, now);
    return plan_of(objects::remove_unchanged(*content.kind, metadata), "its snapshot is gone");
  }
  if (is_used && !is_terminating(snapshot->object.metadata))
    return report_content(*space, content, now);
  if (!std::erase(metadata.finalizers, content_finalizer)) return {};
  Plan plan =
      plan_of(objects::update_of(*content.kind, content.box()), "apply the deletion policy");
  // An administrator may have given the handle of a claim's volume by mistake.
  if (const ReplicatedVolume* data = space->find(data_name(content));
      deletes && data && data->metadata.name.starts_with("snapshot-") &&
      !is_terminating(data->metadata))
    plan.units[0].operations.push_back(objects::remove_of(*data));
  return plan;
}

void enqueue_partner(const ObjectChange& seen, const View&, std::vector<ObjectName>& out) {
  for (const auto& box : {seen.before, seen.after}) {
    if (!box) continue;
    const Parsed parsed{seen.kind, box->as<custom::CustomResource>()};
    out.push_back(seen.kind->namespaced ? content_of(parsed) : snapshot_of(parsed));
  }
}

void enqueue_contents(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  const std::string& name = seen.metadata().name;
  if (name.starts_with("pvc-")) return;
  for (const Parsed& content : list_parsed(view, snapshot_kinds().content))
    if (name == pool_name || name == data_name(content))
      out.push_back({&snapshot_kinds().content, "", content.object.metadata.name});
}

void on_pool_id(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  if (!seen.before || !seen.after ||
      seen.before->as<StoragePool>().spec.id != seen.after->as<StoragePool>().spec.id)
    enqueue_contents(seen, view, out);
}

void enqueue_install(const ObjectChange&, const View&, std::vector<ObjectName>& out) {
  out.push_back({&View::kind_of<StoragePool>(), "", pool_name});
}

}  // namespace

Result<ReplicatedVolume> data_of_snapshot(const View& view, const std::string& namespace_,
                                          const std::string& name) {
  const auto snapshot = get_parsed(view, {&snapshot_kinds().snapshot, namespace_, name});
  const auto content = snapshot ? get_parsed(view, content_of(*snapshot)) : std::nullopt;
  const auto space = view.derived<Space>();
  const ReplicatedVolume* data =
      content && belongs_to(*content, *snapshot) ? space->find(data_name(*content)) : nullptr;
  if (data && space->is_usable(*data)) return *data;
  return Status(Code::unavailable, "the VolumeSnapshot " + name +
                                       (snapshot ? " is not ready, or is not of a replicated volume"
                                                 : " does not exist"));
}

}  // namespace shoal::controllers::replicated_volume

namespace shoal::controllers {

std::vector<const schema::Kind*> VolumeSnapshotController::primaries() {
  using namespace replicated_volume;
  return {&snapshot_kinds().snapshot, &snapshot_kinds().content, &View::kind_of<StoragePool>()};
}

objects::Plan VolumeSnapshotController::reconcile(const Observed& observed, const Inputs& inputs) {
  using namespace replicated_volume;
  const auto& [view, name] = observed;
  if (name.kind->group != snapshot_group) return install(view);
  const auto parsed = get_parsed(view, name);
  if (!parsed) return {};
  return name.kind->namespaced ? plan_snapshot(view, *parsed)
                               : plan_content(view, *parsed, inputs.now);
}

std::vector<Watch> VolumeSnapshotController::watches() {
  using namespace replicated_volume;
  return {{&snapshot_kinds().snapshot, enqueue_partner},
          {&snapshot_kinds().content, enqueue_partner},
          {&snapshot_kinds().snapshot_class, enqueue_install},
          watch<apiextensions::CustomResourceDefinition>(enqueue_install),
          watch<ReplicatedVolume>(enqueue_contents),
          watch<StoragePool>(on_pool_id)};
}

}  // namespace shoal::controllers
