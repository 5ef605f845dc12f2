#include "actors/apiserver/rest/read.hpp"

#include <map>

#include "actors/access/request/errors.hpp"
#include "actors/apiserver/rest/continue_token.hpp"
#include "actors/apiserver/rest/filter.hpp"
#include "actors/apiserver/rest/print.hpp"
#include "actors/apiserver/rest/write_step.hpp"
#include "actors/writes/registry/write.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::api {
namespace {

// Selects and encodes the objects of a page.
class Page {
 public:
  Page(const Call& call, const ListSources& sources, const Filter& filter, int64_t limit)
      : call_(call), sources_(sources), filter_(filter), limit_(limit) {}

  bool is_full() const {
    return limit_ > 0 && static_cast<int64_t>(items_.size() + encoded_.size()) >= limit_;
  }
  // Returns false if nothing can be learned from the objects after this one.
  bool take(const store::ObjectPtr& object);
  void print(const ListTail& tail, WallTime now, Answer& answer);

  std::string last_key;
  bool more = false;
  int64_t remaining = 0;

 private:
  // Other formats are not shared: tables contain ages, and partial objects are small.
  bool shares_encodings() const { return call_.response_format.as == As::object; }
  bool add(const store::ObjectPtr& object);

  const Call& call_;
  const ListSources& sources_;
  const Filter& filter_;
  const int64_t limit_;
  std::vector<objects::BoxPtr> items_;
  std::vector<Bytes> encoded_;  // instead of items_, if encodings are shared
};

// As in Kubernetes, the remaining objects are counted only for lists without selectors. For other
// lists, the next page will find out whether any of the remaining objects match the selector.
bool Page::take(const store::ObjectPtr& object) {
  if (is_full()) {
    more = true;
    ++remaining;
    return filter_.everything();
  }
  if (add(object)) last_key = object->key;
  return true;
}

bool Page::add(const store::ObjectPtr& object) {
  const schema::Kind& kind = *call_.kind;
  objects::BoxPtr box;
  if (!filter_.everything() || !shares_encodings()) {
    box = sources_.cache.get(kind, object);
    if (!box || !filter_.matches(kind, *box)) return false;
  }
  if (!shares_encodings()) return items_.push_back(std::move(box)), true;
  const bool binary = call_.response_format.media == Media::protobuf;
  const auto form = binary ? Encodings::Form::protobuf : Encodings::Form::json;
  Bytes item = sources_.encodings.item(kind, object, form, sources_.cache.keys());
  if (item.empty()) return false;
  encoded_.push_back(std::move(item));
  return true;
}

void Page::print(const ListTail& tail, WallTime now, Answer& answer) {
  const ResponseFormat& format = call_.response_format;
  if (shares_encodings()) return join_list(*call_.kind, std::move(encoded_), tail, format, answer);
  answer.body = print_list(*call_.kind, items_, tail, {format, include_object(call_.query), now});
}

// The state that a list is read from, and the key at which it continues.
struct Where {
  Revision revision;  // the revision in the list's metadata
  bool past = false;  // an earlier state than the view's
  std::string after;
};

Result<Where> where(const ListOptions& options, Revision now, const std::string& prefix) {
  if (!options.continue_token.empty()) {
    SHOAL_ASSIGN(auto token, parse_continue(options.continue_token));
    if (!token.revision) return Where{now, false, prefix + token.after};
    return Where{token.revision, token.revision < now, prefix + token.after};
  }
  SHOAL_ASSIGN(auto asked, parse_version(options.resource_version));
  if (options.match == VersionMatch::exact && asked)
    return Where{{asked}, Revision{asked} < now, ""};
  return Where{now, false, ""};
}

// Lists an earlier state: takes the current objects and undoes the changes since then.
Status take_past(const ListSources& sources, const std::string& prefix, const Where& at,
                 bool continues, Page& page) {
  auto undone = sources.window.undo_since(at.revision, prefix);
  if (!undone.ok())
    return continues ? expired_continue()
                     : expired("The resourceVersion for the provided list is too old.");
  std::map<std::string, store::ObjectPtr> then;
  sources.view.snapshot().scan(prefix, "", [&](const store::ObjectPtr& object) {
    then[object->key] = object;
    return true;
  });
  for (auto& [key, object] : *undone) {
    if (object)
      then[key] = object;
    else
      then.erase(key);
  }
  for (auto it = then.upper_bound(at.after); it != then.end(); ++it)
    if (!page.take(it->second)) break;
  return {};
}

// Uses an index if the field selector requires a value for its field, as in spec.nodeName=n1.
void take_current(const store::Snapshot& snapshot, const schema::Kind& kind,
                  const ListOptions& options, const std::string& prefix, const Where& at,
                  Page& page) {
  const auto fields = schema::FieldSelector::parse(options.field_selector);
  for (const auto& index : kind.indexes) {
    const auto* value = fields.ok() ? fields->required_value(index.path) : nullptr;
    if (!value || value->empty()) continue;  // empty values are not indexed
    return snapshot.by_index(index.name, *value, [&](const store::ObjectPtr& object) {
      return !object->key.starts_with(prefix) || object->key <= at.after || page.take(object);
    });
  }
  snapshot.scan(prefix, at.after,
                [&](const store::ObjectPtr& object) { return page.take(object); });
}

// The client may go on in the newest state, with the token in the answer.
Answer expired_page(const Status& why, const ResponseFormat& response_format,
                    const std::string& after) {
  auto answer = status_answer(why, response_format);
  answer.body = status_json(why, print_continue({{}, after}));
  return answer;
}

}  // namespace

Result<Freshness> freshness(const Call& call) {
  const bool watch = call.target.verb == Verb::watch;
  SHOAL_ASSIGN(auto options, list_options(call.query, watch));
  Freshness needed;
  SHOAL_ASSIGN(auto version, parse_version(options.resource_version));
  if (!options.continue_token.empty()) {
    // This revision was read from this node or another one, so this node must have reached it.
    SHOAL_ASSIGN(auto token, parse_continue(options.continue_token));
    needed.linearizable = !token.revision;
    needed.at_least = token.revision;
    return needed;
  }
  // It continues after that version, whenever this node reaches it.
  if (watch && version && !options.send_initial_events) return needed;
  needed.linearizable = options.resource_version.empty();
  // "0" accepts any state, except that of a new replica which has not received any state yet.
  needed.at_least = {needed.linearizable ? 0 : std::max<uint64_t>(version, 1)};
  return needed;
}

Result<Answer> answer_get(const Call& call, const objects::View& view, WallTime now) {
  const objects::ReadCheck reads;
  auto box = view.get(*call.kind, call.target.namespace_, call.target.name);
  SHOAL_TRY(reads.status());
  if (!box) return not_found(resource_name(*call.kind), call.target.name);
  Answer answer;
  answer.content_type = content_type(call.response_format, false);
  const PrintOptions options{call.response_format, include_object(call.query), now};
  if (call.subresource && call.subresource->name == "scale") {
    SHOAL_ASSIGN(answer.body, print_scale(*call.kind, *box, options));
  } else {
    answer.body = print_object(*call.kind, *box, options);
  }
  return answer;
}

Result<Answer> answer_list(const Call& call, const ListSources& sources, WallTime now) {
  SHOAL_ASSIGN(auto options, list_options(call.query, false));
  SHOAL_ASSIGN(auto filter, Filter::make(*call.kind, options));
  const std::string prefix = objects::prefix_of(*call.kind, call.target.namespace_);
  SHOAL_ASSIGN(auto at, where(options, sources.view.revision(), prefix));
  const objects::ReadCheck reads;
  Page page(call, sources, filter, options.limit);
  if (at.past) {
    const bool continues = !options.continue_token.empty();
    const Status taken = take_past(sources, prefix, at, continues, page);
    if (!taken.ok() && continues)
      return expired_page(taken, call.response_format, at.after.substr(prefix.size()));
    SHOAL_TRY(taken);
  } else {
    take_current(sources.view.snapshot(), *call.kind, options, prefix, at, page);
  }
  SHOAL_TRY(reads.status());
  ListTail tail;
  tail.resource_version = std::to_string(at.revision.value);
  if (page.more) {
    tail.continue_token = print_continue({at.revision, page.last_key.substr(prefix.size())});
    if (filter.everything()) tail.remaining = page.remaining;
  }
  Answer answer;
  answer.content_type = content_type(call.response_format, false);
  page.print(tail, now, answer);
  return answer;
}

}  // namespace shoal::api
