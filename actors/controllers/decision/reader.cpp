#include "actors/controllers/decision/reader.hpp"

#include <algorithm>
#include <map>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/controllers/decision/access.hpp"
#include "actors/controllers/framework/ownership.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::decision {
namespace {

using Items = std::vector<std::string>;

std::string list_text(const schema::Kind& kind, std::span<const std::string> items) {
  std::string text = R"({"kind":")" + std::string(kind.kind) + R"(List","apiVersion":")" +
                     std::string(kind.api_version) + R"(","metadata":{},"items":[)";
  for (const std::string& item : items) text.append(text.back() == '[' ? "" : ",").append(item);
  return text + "]}";
}

Status beyond(size_t bound, std::string_view unit) {
  return {Code::too_large, "the reconcile needs more than " + std::to_string(bound) + " " +
                               std::string(unit) + "; read by name, or list in one namespace"};
}

// During an upgrade, the Controller may select more than the scope of an old program does. That
// program must not clean up after these objects.
bool is_for_other_program(const objects::View& view, const Scope& scope,
                          const meta::ObjectMeta& primary) {
  const auto controller = view.get<external::Controller>("", scope.name);
  return controller && Scope{scope.name, controller->spec}.selects(primary);
}

}  // namespace

struct Reader::State {
  Access access;
  const ReadBounds bounds;
  controllers::RecordedReads recorded = {};
  size_t reads = 0, visited = 0, bytes = 0;
  std::map<std::string, bool> returned = {};

  Status add(const schema::Kind& kind, const schema::Box& object, Items& items) {
    SHOAL_TRY(access.check_form(kind, object));
    if (bytes <= bounds.bytes_max) {
      items.push_back(api::print_object(kind, object, {}));
      bytes += items.back().size();
      const auto& metadata = objects::metadata_of(kind, object);
      if (!access.scope().built_in)
        returned[RequestTarget{&kind, metadata.namespace_, metadata.name}.key()] =
            controllers::controller_of(metadata) != nullptr;
    }
    return bytes > bounds.bytes_max ? beyond(bounds.bytes_max, "bytes of objects") : Status();
  }

  // Authorizes and audits one request. `fetch` appends its objects to `items`.
  Status request(const RequestTarget& target, Items& items, const std::function<Status()>& fetch) {
    const bool is_list = target.name.empty();
    const api::Attributes wanted = target.request(is_list ? "list" : "get");
    const size_t first = items.size();
    const objects::ReadCheck decoded;
    Status status = access.check(wanted);
    if (status.ok()) status = fetch();
    if (status.ok()) status = decoded.status();
    const auto record = access.record(wanted);
    if (!record) return status;
    const auto found = std::span<const std::string>(items).subspan(first);
    if (is_list)
      record->end(status, 200, record->wants_response() ? list_text(*target.kind, found) : "");
    else if (found.empty())
      record->end(status, 404);
    else
      record->end(status, 200, found.front());
    return status;
  }

  Result<objects::BoxPtr> get(const RequestTarget& target, Items& items) {
    objects::BoxPtr object;
    const auto fetch = [&] {
      object = access.view().get(*target.kind, target.namespace_, target.name);
      return object ? add(*target.kind, *object, items) : Status();
    };
    SHOAL_TRY(request(target, items, fetch));
    return object;
  }

  Status list(const RequestTarget& target, const schema::LabelSelector& selector, Items& items) {
    return request(target, items, [&] {
      Status status;
      access.view().each(*target.kind, target.namespace_, [&](const objects::BoxPtr& box) {
        const auto& metadata = objects::metadata_of(*target.kind, *box);
        if (++visited > bounds.visited_max)
          status = beyond(bounds.visited_max, "objects");
        else if (selector.matches(metadata.labels) &&
                 access.scope().covers(
                     RequestTarget{target.kind, metadata.namespace_, metadata.name}.home()))
          status = add(*target.kind, *box, items);
        return status.ok();
      });
      return status;
    });
  }

  // The objects that selectors have rejected count against the bound too, so a read can succeed
  // once some of them are deleted.
  void watch_without_selectors() {
    const controllers::RecordedReads selected = std::exchange(recorded, {});
    for (const auto& read : selected.all()) recorded.add({read.key, ""});
  }

  // The children of a cluster-scoped object are listed in each namespace that has some. Those that
  // the account may not list are left out, because anybody could create one to stop the controller.
  Status children(const schema::KindPtr& kind, const RequestTarget& owner, const std::string& uid,
                  Items& items) {
    SHOAL_ASSIGN(const auto found, access.children(*kind, owner, uid, bounds.visited_max));
    const bool is_scattered = kind->namespaced && !owner.kind->namespaced;
    std::map<std::string, std::vector<const schema::Box*>> by_namespace;
    if (!is_scattered) by_namespace[kind->namespaced ? owner.namespace_ : ""];
    for (const auto& box : found)
      by_namespace[objects::metadata_of(*kind, *box).namespace_].push_back(box.get());
    for (const auto& part : by_namespace) {
      const RequestTarget target{kind, part.first, ""};
      if (is_scattered && !access.check(target.request("list")).ok()) continue;
      const auto fetch = [&] {
        for (const schema::Box* child : part.second) SHOAL_TRY(add(*kind, *child, items));
        return Status();
      };
      SHOAL_TRY(request(target, items, fetch));
    }
    return {};
  }
};

Reader::Reader(const Scope& scope, objects::View view, Seed seed, ReadBounds bounds)
    : state_(new State{Access(scope, view, seed), bounds}) {}
Reader::~Reader() = default;

Result<PrimaryObject> Reader::subject(const std::string& namespace_, const std::string& name) {
  const Scope& scope = state_->access.scope();
  const objects::ReadCheck decoded;
  SHOAL_ASSIGN(auto kind,
               find_kind(view(), scope.spec.primary.apiVersion, scope.spec.primary.kind));
  const RequestTarget target{std::move(kind), namespace_, name};
  PrimaryObject subject;
  // A name can come from the status of the Controller. The roles of a namespace must not apply to
  // a cluster-scoped object, whose key ignores the namespace.
  if (target.kind->namespaced == namespace_.empty()) return subject;
  if (!scope.covers(target.home()) || !view().snapshot().get(target.key())) return subject;
  if (const auto box = view().get(*target.kind, namespace_, name)) {
    const auto& stored = objects::metadata_of(*target.kind, *box);
    subject.has_finalizer = std::ranges::count(stored.finalizers, scope.finalizer()) != 0;
    subject.deselected = !scope.selects(stored);
    if (subject.deselected &&
        (!subject.has_finalizer || is_for_other_program(view(), scope, stored)))
      return subject;
  }
  Items items;
  const auto found = state_->get(target, items);
  // A failure would show the name of the object in the status of the Controller.
  if (found.status().code() == Code::forbidden) return subject;
  // The program has not named the object, so it learns as much as from a list.
  if (!state_->access.check(target.request("list")).ok()) return subject;
  SHOAL_ASSIGN(const objects::BoxPtr object, found);
  if (!object) return subject;
  const auto& metadata = objects::metadata_of(*target.kind, *object);
  subject.object = std::move(items.front());
  subject.uid = metadata.uid;
  subject.terminating = controllers::is_terminating(metadata);
  for (const auto& named : scope.spec.children) {
    if (scope.lacks(view(), named.apiVersion, named.kind)) {
      subject.missing_kinds.push_back({named.apiVersion, named.kind});
      continue;
    }
    SHOAL_ASSIGN(const auto child_kind, find_kind(view(), named.apiVersion, named.kind));
    SHOAL_TRY(state_->children(child_kind, target, subject.uid, subject.children));
  }
  SHOAL_TRY(decoded.status());
  return subject;
}

// A read that fails is a watch too, because the program may decide without its result. A forbidden
// one is not: the reconciles would tell the program when the objects change.
Result<std::vector<std::string>> Reader::read(const external::Read& query) {
  State& state = *state_;
  if (++state.reads > state.bounds.reads_max) return beyond(state.bounds.reads_max, "reads");
  if (state.access.scope().lacks(view(), query.kind.api_version, query.kind.kind)) return Items();
  auto kind = find_kind(view(), query.kind.api_version, query.kind.kind);
  if (!kind.ok()) {
    // The program may decide without this kind, and must be asked again once it is defined.
    state.recorded.add({"apiextensions.k8s.io/customresourcedefinitions/", ""});
    return kind.status();
  }
  SHOAL_ASSIGN(const RequestTarget target,
               RequestTarget::of(std::move(*kind), query.namespace_, query.name));
  Items items;
  if (!target.name.empty()) {
    const Status status = state.get(target, items).status();
    if (status.code() != Code::forbidden)
      state.recorded.get(*target.kind, target.namespace_, target.name);
    SHOAL_TRY(status);
    return items;
  }
  const auto selector = schema::LabelSelector::parse(query.label_selector);
  if (!selector.ok()) return api::bad_request(selector.status().message());
  std::vector<std::string> namespaces{target.namespace_};
  const auto& covered = state.access.scope().spec.namespaces;
  if (target.kind->namespaced && target.namespace_.empty() && !covered.empty())
    namespaces = covered;
  for (const std::string& namespace_ : namespaces) {
    const Status status = state.list({target.kind, namespace_, ""}, *selector, items);
    if (status.code() != Code::forbidden)
      state.recorded.list(*target.kind, namespace_, query.label_selector);
    if (state.visited > state.bounds.visited_max) state.watch_without_selectors();
    SHOAL_TRY(status);
  }
  return items;
}

const controllers::RecordedReads& Reader::recorded() const {
  return state_->recorded;
}

const std::map<std::string, bool>& Reader::returned() const {
  return state_->returned;
}

const objects::View& Reader::view() const {
  return state_->access.view();
}

}  // namespace shoal::decision
