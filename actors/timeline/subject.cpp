#include "actors/timeline/subject.hpp"

#include <algorithm>
#include <set>

#include "actors/api/access/authorization/authorizer.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::timeline {
namespace {

constexpr size_t family_max = 20'000;

schema::KindPtr kind_named(const objects::View& view, std::string_view text) {
  const std::string lower = to_lower(text);
  const size_t dot = lower.find('.');
  const std::string name = lower.substr(0, dot);
  const auto kinds = view.kinds();
  for (const schema::Kind& kind : *kinds) {
    if (dot != lower.npos && kind.group != lower.substr(dot + 1)) continue;
    if (kind.plural == name || to_lower(kind.kind) == name ||
        std::ranges::count(kind.short_names, name) > 0)
      return &kind;
  }
  return nullptr;
}

api::Attributes get_of(std::string_view key) {
  const auto parts = objects::split_key(key);
  api::Attributes wanted;
  wanted.verb = "get";
  wanted.group = parts.group;
  wanted.resource = parts.plural;
  wanted.name = parts.name;
  // As for a request, a Role in a namespace applies to the Namespace itself.
  const bool is_namespace = parts.group.empty() && parts.plural == "namespaces";
  wanted.namespace_ = is_namespace ? parts.name : parts.namespace_;
  return wanted;
}

std::vector<Uid> existing_family(const store::Snapshot& snapshot, const store::ObjectPtr& root) {
  std::vector<store::ObjectPtr> family{root};
  std::set<Uid> seen{root->uid};
  std::vector<Uid> uids;
  for (size_t next = 0; next < family.size(); ++next) {
    const store::ObjectPtr owner = family[next];
    uids.push_back(owner->uid);
    const auto namespace_ = objects::split_key(owner->key).namespace_;
    snapshot.dependents(namespace_, owner->uid, [&](const store::ObjectPtr& object) {
      if (family.size() >= family_max) return false;
      if (seen.insert(object->uid).second) family.push_back(object);
      return true;
    });
  }
  return uids;
}

}  // namespace

Result<Subject> find_subject(const objects::View& view, const api::Caller& caller,
                             std::string_view name) {
  const auto parts = split_at(name, ':');
  const size_t prefix = parts.size() < 3 ? name.size() : parts[0].size() + parts[1].size() + 2;
  if (prefix >= name.size())
    return Status(Code::bad_request,
                  "name a timeline as KIND:NAMESPACE:NAME, such as deployment:default:web");
  const std::string kind_text(parts[0]);
  const auto kind = kind_named(view, kind_text);
  if (!kind) return Status(Code::bad_request, "the cluster has no kind \"" + kind_text + "\"");
  if (kind->verbs.find("watch") == kind->verbs.npos || kind->kind == "Event" ||
      kind->kind == "Lease")
    return Status(Code::bad_request,
                  "the nodes do not record writes of " + std::string(kind->plural));
  if (kind->namespaced && parts[1].empty())
    return Status(Code::bad_request, "name the namespace of the " + std::string(kind->kind));
  Subject subject;
  subject.key = objects::key_of(*kind, parts[1], name.substr(prefix));
  SHOAL_TRY(api::Authorizer(view).check(caller, get_of(subject.key)));
  const auto stored = view.snapshot().get(subject.key);
  if (!stored) return subject;
  subject.family = existing_family(view.snapshot(), stored);
  subject.created = stored->created;
  if (const auto object = view.get(*kind, parts[1], name.substr(prefix)))
    subject.created_at =
        bounded_wall(objects::metadata_of(*kind, *object).creationTimestamp.unix_s());
  return subject;
}

Reader reader_of(const objects::View& view, const api::Caller& caller) {
  const api::Authorizer authorizer(view);
  Reader reader;
  reader.user = caller.user;
  reader.sees_other_users =
      authorizer.allows(caller, {.verb = "get", .group = "shoal.dev", .resource = "timelines"});
  reader.readable_kind = [view, caller, authorizer](std::string_view key) {
    const auto wanted = get_of(key);
    const auto kind = view.find_stored_kind(wanted.group, wanted.resource);
    return std::string(kind && authorizer.allows(caller, wanted) ? kind->kind : "");
  };
  return reader;
}

}  // namespace shoal::timeline
