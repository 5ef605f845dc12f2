#include "actors/controllers/deployment/config_copies.hpp"

#include <map>
#include <set>

#include "actors/controllers/deployment/rollout.hpp"
#include "actors/controllers/framework/name_hash.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view copy_annotation = "shoal.dev/copy-of";
constexpr std::string_view copy_why = "create the copy ";
constexpr size_t copy_prefix_max = 240;  // names have at most 253 characters

bool follows_config(const apps::Deployment& deployment) {
  const auto* value = deployment.metadata.annotations.get(objects::follow_config_annotation);
  return value && *value == "true" && !is_terminating(deployment.metadata);
}

// The fields of a pod spec that name a ConfigMap or a Secret whose content containers read.
struct ConfigFields {
  std::vector<std::string*> maps, secrets;

  explicit ConfigFields(core::PodSpec& spec) {
    for (auto& volume : spec.volumes) {
      if (volume.configMap) maps.push_back(&volume.configMap->name);
      if (volume.secret) secrets.push_back(&volume.secret->secretName);
      if (!volume.projected) continue;
      for (auto& source : volume.projected->sources) add(source.configMap, source.secret);
    }
    for (auto* list : {&spec.initContainers, &spec.containers}) {
      for (auto& container : *list) {
        for (auto& from : container.envFrom) add(from.configMapRef, from.secretRef);
        for (auto& one : container.env)
          if (one.valueFrom) add(one.valueFrom->configMapKeyRef, one.valueFrom->secretKeyRef);
      }
    }
  }
  void add(auto& map, auto& secret) {
    if (map) maps.push_back(&map->name);
    if (secret) secrets.push_back(&secret->name);
  }
};

template <class Config>
std::vector<std::string*> fields_naming(core::PodSpec& spec) {
  const ConfigFields fields(spec);
  return std::is_same_v<Config, core::Secret> ? fields.secrets : fields.maps;
}

template <class Config>
AnyObject any_object(Config config) {
  return {&objects::View::kind_of<Config>(),
          std::make_shared<const schema::Box>(schema::Box::of(std::move(config)))};
}

// The uid of the source is part of the hash, so that the name does not help to guess a password.
template <class Config>
Config copy_of(const Config& source, const meta::ObjectMeta& owner) {
  std::string content = owner.uid + source.metadata.uid;
  const auto add = [&](const auto& entries) {
    for (const auto& [key, value] : entries)
      content += "/" + key + "=" + std::to_string(value.size()) + ":" + value;
    content += ";";
    return entries;
  };
  Config copy;
  copy.data = add(source.data);
  if constexpr (std::is_same_v<Config, core::ConfigMap>) copy.binaryData = add(source.binaryData);
  copy.immutable = true;
  std::string prefix = source.metadata.name.substr(0, copy_prefix_max);
  if (prefix.ends_with('.')) prefix.pop_back();
  copy.metadata.name = prefix + "-" + name_hash(content, 0);
  copy.metadata.namespace_ = owner.namespace_;
  copy.metadata.annotations[copy_annotation] = source.metadata.name;
  copy.metadata.ownerReferences.push_back(
      controller_reference(objects::View::kind_of<apps::Deployment>(), owner));
  return copy;
}

// Resolves the references to one of the two kinds.
template <class Config>
class CopyResolver {
 public:
  CopyResolver(const objects::View& view, const meta::ObjectMeta& owner)
      : view_(view), owner_(owner) {
    for (auto& copy : view.owned_by<Config>(owner))
      if (copy->metadata.annotations.get(copy_annotation)) existing_[copy->metadata.name] = copy;
  }

  // Call this for each template, the newest last.
  void keep_copies_of(const core::PodSpec& spec) {
    if (existing_.empty()) return;
    core::PodSpec readable = spec;
    for (const auto* name : fields_naming<Config>(readable)) {
      const auto copy = existing_.find(*name);
      if (copy == existing_.end()) continue;
      used_.insert(*name);
      newest_[*copy->second->metadata.annotations.get(copy_annotation)] = *name;
    }
  }

  void resolve(core::PodSpec& spec, ConfigCopies& copies) {
    for (auto* name : fields_naming<Config>(spec)) {
      const auto source = view_.get<Config>(owner_.namespace_, *name);
      // The deletion of a source must not start a rollout of pods that cannot run.
      if (!source && newest_.contains(*name)) *name = newest_.at(*name);
      if (!source || existing_.contains(*name)) continue;
      Config copy = copy_of(*source, owner_);
      *name = copy.metadata.name;
      if (used_.insert(*name).second && !existing_.contains(*name))
        copies.missing.push_back(any_object(std::move(copy)));
    }
  }

  void add_unused(ConfigCopies& copies) const {
    for (const auto& [name, copy] : existing_)
      if (!used_.contains(name) && !is_terminating(copy->metadata))
        copies.unused.push_back(any_object(*copy));
  }

 private:
  const objects::View& view_;
  const meta::ObjectMeta& owner_;
  std::map<std::string, objects::Typed<Config>> existing_;
  std::map<std::string, std::string> newest_;  // the name of a copy, by that of its source
  std::set<std::string> used_;
};

}  // namespace

ConfigCopies observe_copies(const objects::View& view,
                            const objects::Typed<apps::Deployment>& deployment,
                            const std::vector<objects::Typed<apps::ReplicaSet>>& sets) {
  ConfigCopies copies{deployment.value, {}, {}};
  if (is_terminating(deployment->metadata)) return copies;
  std::shared_ptr<apps::Deployment> resolved;
  if (follows_config(*deployment))
    copies.resolved = resolved = std::make_shared<apps::Deployment>(*deployment);
  std::multimap<int64_t, const core::PodSpec*> by_revision;
  for (const auto& set : sets) by_revision.emplace(revision_of(*set), &set->spec.template_.spec);
  const auto run = [&](auto resolver) {
    for (const auto& [revision, spec] : by_revision) resolver.keep_copies_of(*spec);
    resolver.keep_copies_of(deployment->spec.template_.spec);  // it names copies after a rollback
    if (resolved) resolver.resolve(resolved->spec.template_.spec, copies);
    resolver.add_unused(copies);
  };
  run(CopyResolver<core::ConfigMap>(view, deployment->metadata));
  run(CopyResolver<core::Secret>(view, deployment->metadata));
  return copies;
}

void plan_copies(const ConfigCopies& copies, const LastPlan& last, objects::Plan& plan) {
  for (const auto& copy : copies.missing)
    plan.units.push_back(objects::unit_of(objects::create_of(*copy.kind, copy.box->clone()),
                                          std::string(copy_why) + copy.metadata().name));
  for (const auto& copy : copies.unused)
    plan.units.push_back(objects::unit_of(objects::remove_unchanged(*copy.kind, copy.metadata()),
                                          "remove the unused copy " + copy.metadata().name));
  for (const auto& refused : last.reasons)
    if (refused.why.starts_with(copy_why) && refused.status.code() != Code::conflict)
      plan.reports.push_back(
          {true, "FailedCreate", "Cannot " + refused.why + ": " + refused.status.message()});
}

void enqueue_config_users(const ObjectChange& seen, const objects::View& view,
                          std::vector<ObjectName>& out) {
  const auto& namespace_ = seen.metadata().namespace_;
  for (const auto& deployment :
       view.by_index<apps::Deployment>(objects::follow_config_index, namespace_))
    if (follows_config(*deployment))
      out.push_back(
          {&objects::View::kind_of<apps::Deployment>(), namespace_, deployment->metadata.name});
}

}  // namespace shoal::controllers
