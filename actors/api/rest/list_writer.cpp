#include "actors/api/rest/list_writer.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/continue_token.hpp"
#include "actors/api/writes/admission/admission.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::api {
namespace {

constexpr size_t visit_cost_bytes = 32;  // the work for an object that is not decoded
constexpr size_t unreserved_bytes_max = 1u << 20;

// The client may continue in the newest state, with the token in the answer.
Answer expired_page(const ResponseFormat& response_format, const std::string& after) {
  const Status why = expired_continue();
  auto answer = status_answer(why, response_format);
  answer.body = status_json(why, print_continue({{}, after}));
  return answer;
}

}  // namespace

ListWriter::ListWriter(Call call, const ListSources& sources, WallTime now)
    : call_(std::move(call)),
      view_(sources.view),
      sources_{view_, sources.window, sources.cache, sources.encodings},
      print_{call_.response_format, include_object(call_.query), now} {
  output_.content_type = content_type(call_.response_format, false);
}

ListWriter::~ListWriter() {
  sources_.encodings.release(reserved_bytes_);
}

Status ListWriter::step() {
  if (phase_ == Phase::open) {
    phase_ = Phase::done;
    SHOAL_TRY(open());
  }
  const objects::ReadCheck reads;
  work_ = 0;
  if (phase_ == Phase::select) select();
  if (phase_ == Phase::measure) measure();
  if (phase_ == Phase::encode) encode();
  return reads.status();
}

Status ListWriter::open() {
  SHOAL_ASSIGN(options_, list_options(call_.query, false));
  SHOAL_ASSIGN(filter_, Filter::make(*call_.kind, options_));
  if (call_.response_format.as == As::table && call_.kind->group == "storage.k8s.io" &&
      call_.kind->plural == "storageclasses")
    print_.default_class = default_storage_class(view_);
  prefix_ = objects::prefix_of(*call_.kind, call_.target.namespace_);
  SHOAL_ASSIGN(const auto start, start_of(options_, view_.revision(), prefix_));
  revision_ = start.revision;
  after_ = start.after;
  if (revision_ < view_.revision()) {
    const auto undone = sources_.window.undo_since(revision_, prefix_);
    if (!undone.ok() && options_.continue_token.empty())
      return expired("The resourceVersion for the provided list is too old.");
    if (!undone.ok()) {
      output_ = expired_page(call_.response_format, after_.substr(prefix_.size()));
      return {};
    }
    for (const auto& [key, object] : *undone) earlier_[key] = object;
  }
  phase_ = Phase::select;
  return {};
}

// Visits the objects after `after_`, as they were at the list's revision. Skips the others if the
// field selector requires a name, or a value of an indexed field, as in spec.nodeName=n1.
void ListWriter::scan(const std::function<bool(const store::ObjectPtr&)>& visit) const {
  const std::string after = after_;
  bool going = true;
  auto earlier = earlier_.upper_bound(after);
  const auto visit_earlier = [&](const std::string* through) {
    for (; going && earlier != earlier_.end() && (!through || earlier->first <= *through);
         ++earlier)
      if (earlier->second) going = visit(earlier->second);
  };
  const auto visit_current = [&](const store::ObjectPtr& object) {
    if (!object->key.starts_with(prefix_) || object->key <= after) return true;
    visit_earlier(&object->key);
    return going = going && (earlier_.contains(object->key) || visit(object));
  };
  if (const auto key = filter_.only_key(*call_.kind, call_.target.namespace_); !key.empty()) {
    if (const auto object = view_.snapshot().get(key)) visit_current(object);
    return visit_earlier(nullptr);
  }
  const auto fields = schema::FieldSelector::parse(options_.field_selector);
  for (const auto& index : call_.kind->indexes) {
    const auto* value = fields.ok() ? fields->required_value(index.path) : nullptr;
    if (!value || value->empty()) continue;  // empty values are not indexed
    view_.snapshot().by_index(index.name, *value, visit_current);
    return visit_earlier(nullptr);
  }
  view_.snapshot().scan(prefix_, after, visit_current);
  visit_earlier(nullptr);
}

// As in Kubernetes, the remaining objects are counted only for lists without selectors. For other
// lists, the next page will find out whether any of the remaining objects match the selector.
void ListWriter::select() {
  bool paused = false;
  scan([&](const store::ObjectPtr& object) {
    consider(object);
    if (remaining_ > 0 && !filter_.everything()) return false;
    paused = work_ >= list_step_bytes;
    if (paused) after_ = object->key;
    return !paused;
  });
  if (paused) return;
  phase_ = Phase::measure;
}

void ListWriter::consider(const store::ObjectPtr& object) {
  work_ += visit_cost_bytes;
  if (options_.limit > 0 && std::ssize(page_) >= options_.limit) {
    ++remaining_;
    return;
  }
  if (!filter_.may_match(object->key)) return;
  if (filter_.needs_content()) {
    work_ += store::body_size(*object);
    const auto box = sources_.cache.get(*call_.kind, object);
    if (!box || !filter_.matches(*call_.kind, *box)) return;
  }
  page_.push_back(object);
}

// Returns nothing if the object cannot be decoded. Only whole objects share their encodings: tables
// contain ages, and partial objects are small.
Bytes ListWriter::item(const store::ObjectPtr& object) {
  const schema::Kind& kind = *call_.kind;
  const ResponseFormat& format = call_.response_format;
  Bytes text;
  if (format.as == As::object) {
    const auto form =
        format.media == Media::protobuf ? EncodingCache::Form::protobuf : EncodingCache::Form::json;
    text = sources_.encodings.item(kind, object, form, sources_.cache.keys());
  } else if (const auto box = sources_.cache.get(kind, object)) {
    text = Bytes::copy(print_item(kind, *box, print_));
  }
  work_ += std::max(text.size(), store::body_size(*object));
  return text;
}

void ListWriter::measure() {
  for (; is_protobuf_list(call_.response_format) && next_ < page_.size(); ++next_) {
    if (work_ >= list_step_bytes) return;
    Bytes text = item(page_[next_]);
    items_bytes_ += text.size();
    if (measured_.size() < next_) continue;  // an earlier item had no room
    if (items_bytes_ > unreserved_bytes_max) {
      if (!sources_.encodings.reserve(text.size())) continue;
      reserved_bytes_ += text.size();
    }
    measured_.push_back(std::move(text));
  }
  begin_body();
}

void ListWriter::begin_body() {
  ListMetadata tail;
  tail.resource_version = std::to_string(revision_.value);
  if (remaining_ > 0) {
    tail.continue_token = print_continue({revision_, page_.back()->key.substr(prefix_.size())});
    if (filter_.everything()) tail.remaining = remaining_;
  }
  ListFrame frame = page_.empty() ? ListFrame{print_list(*call_.kind, {}, tail, print_), ""}
                                  : list_frame(*call_.kind, tail, print_, items_bytes_);
  output_bytes_ += frame.head.size();
  output_.body = std::move(frame.head);
  end_ = std::move(frame.end);
  next_ = 0;
  phase_ = Phase::encode;
}

void ListWriter::encode() {
  for (; next_ < page_.size(); ++next_) {
    if (work_ >= list_step_bytes) return;
    const bool is_kept = next_ < measured_.size();
    Bytes text = is_kept ? std::exchange(measured_[next_], {}) : item(page_[next_]);
    if (is_kept) work_ += text.size();
    if (text.empty()) continue;
    // The first item has no comma.
    if (!has_item_ && !is_protobuf_list(call_.response_format))
      text = text.slice(1, text.size() - 1);
    has_item_ = true;
    append(std::move(text));
  }
  append(Bytes::copy(end_));
  phase_ = Phase::done;
}

void ListWriter::append(Bytes piece) {
  output_bytes_ += piece.size();
  if (!piece.empty()) output_.rest.push_back(std::move(piece));
}

Answer ListWriter::take() {
  output_bytes_ = 0;
  return std::exchange(output_, {.content_type = output_.content_type});
}

Result<Answer> answer_list(const Call& call, const ListSources& sources, WallTime now) {
  ListWriter writer(call, sources, now);
  Status first;
  // It continues after an error, so that a converter learns about all objects that it lacks.
  while (!writer.done())
    if (Status status = writer.step(); first.ok()) first = std::move(status);
  SHOAL_TRY(first);
  return writer.take();
}

}  // namespace shoal::api
