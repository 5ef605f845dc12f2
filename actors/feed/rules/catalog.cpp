#include "actors/feed/rules/catalog.hpp"

#include "actors/cluster/feed/receiver.hpp"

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

}  // namespace shoal::feed
