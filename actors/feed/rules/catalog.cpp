#include "actors/feed/rules/catalog.hpp"

#include "actors/cluster/feed_protocol/mirror.hpp"
#include "storage/store/key.hpp"

namespace shoal::feed {
namespace {

// Returns true if that is a change. A null object removes the key.
bool set_form(Forms& forms, const std::string& key, store::ObjectPtr object) {
  if (!object) return forms.erase(key) > 0;
  const Form form(std::move(object));
  const auto [at, added] = forms.try_emplace(key, form);
  if (!added && at->second.fingerprint == form.fingerprint) return false;
  at->second = form;
  return true;
}

}  // namespace

Form::Form(store::ObjectPtr form) : object(std::move(form)), fingerprint(fingerprint_of(*object)) {}

bool Relation::add(const std::string& key, const std::string& value) {
  return ++all_[key][value] == 1;
}

bool Relation::remove(const std::string& key, const std::string& value) {
  Values& values = all_.at(key);
  if (--values.at(value) > 0) return false;
  values.erase(value);
  if (values.empty()) all_.erase(key);
  return true;
}

const Relation::Values& Relation::of(std::string_view key) const {
  static const Values none;
  const auto found = all_.find(key);
  return found == all_.end() ? none : found->second;
}

Catalog::Catalog(const objects::View& view) {
  for (const std::string_view prefix : fed_resources()) {
    if (!may_be_shared(prefix) && !may_have_owner(prefix)) continue;
    view.snapshot().scan(prefix, {}, [&](const store::ObjectPtr& object) {
      update_shared(view, object->key);
      update_owner(view, object->key);
      return true;
    });
  }
}

bool Catalog::update_shared(const objects::View& view, const std::string& key) {
  return may_be_shared(key) && set_form(shared_, key, shared_form(view, view.snapshot().get(key)));
}

std::vector<std::string> Catalog::objects_of(const objects::View& view,
                                             const NodeName& node) const {
  std::vector<std::string> keys;
  for (const auto& [key, count] : owned_.of(node)) keys.push_back(key);
  view.snapshot().by_index(node_index, node, [&](const store::ObjectPtr& object) {
    if (object->key.starts_with(pods_prefix)) keys.push_back(object->key);
    return true;
  });
  return keys;
}

NodeName Catalog::update_owner(const objects::View& view, const std::string& key) {
  const bool is_pod = key.starts_with(pods_prefix);
  if (!is_pod && !may_have_owner(key)) return "";
  const auto object = view.snapshot().get(key);
  const NodeName owner = object ? owner_of(view, *object) : "";
  if (is_pod) return owner;  // the store has an index of them
  if (const auto before = owner_.extract(key)) owned_.remove(before.mapped(), key);
  if (!owner.empty()) owned_.add(owner_[key] = owner, key);
  return owner;
}

void Catalog::follow(const objects::View& view, const std::string& policy) {
  if (!policies_.try_emplace(policy).second) return;
  update_policy(view, {view, feed_component}, policy, [](const auto&, const auto&) {});
}

void Catalog::update_peers(const objects::View& view, const objects::Quarantine& quarantine,
                           const std::string& key, const PeerChanged& changed) {
  if (policies_.empty()) return;
  if (key.starts_with(pods_prefix)) return update_pod(view, quarantine, key, changed);
  if (policies_.contains(key)) return update_policy(view, quarantine, key, changed);
  if (!key.starts_with(namespaces_prefix)) return;
  const std::string pods = store::key_prefix("", "pods", store::split_key(key).name);
  view.snapshot().scan(pods, {}, [&](const store::ObjectPtr& pod) {
    update_pod(view, quarantine, pod->key, changed);
    return true;
  });
}

void Catalog::update_policy(const objects::View& view, const objects::Quarantine& quarantine,
                            const std::string& key, const PeerChanged& changed) {
  Policy& policy = policies_.at(key);
  policy.rules = {};
  std::map<std::string, store::ObjectPtr> peers;
  if (!quarantine.skips(key)) {
    const WorkMark mark = quarantine.mark(key);
    policy.rules = PeerRules(view, key);
    peers = policy.rules.all(view);
  }
  for (const auto& [pod, form] : policy.peers) peers.try_emplace(pod);
  for (const auto& [pod, object] : peers)
    if (set_form(policy.peers, pod, object)) changed(key, pod);
}

void Catalog::update_pod(const objects::View& view, const objects::Quarantine& quarantine,
                         const std::string& key, const PeerChanged& changed) {
  const auto pod = view.snapshot().get(key);
  const std::string own =
      store::key_prefix("networking.k8s.io", "networkpolicies", store::split_key(key).namespace_);
  for (auto& [name, policy] : policies_) {
    if ((!policy.rules.is_wide() && !name.starts_with(own)) || quarantine.skips(name)) continue;
    const WorkMark mark = quarantine.mark(name);
    if (set_form(policy.peers, key, policy.rules.form_of(view, pod))) changed(name, key);
  }
}

}  // namespace shoal::feed
