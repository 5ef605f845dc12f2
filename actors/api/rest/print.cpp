#include "actors/api/rest/print.hpp"

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/body.hpp"
#include "actors/api/table/table.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/codec/protobuf/wire.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view partial_kind = "PartialObjectMetadata";

bool binary(const ResponseFormat& response_format) {
  return response_format.media == Media::protobuf;
}

// Writes an object with metadata as its only field, for PartialObjectMetadata in JSON.
void partial_json(const schema::Kind& kind, const schema::Box& object, std::string_view version,
                  bool head, json::Writer& out) {
  out.begin_object();
  if (head) {
    out.plain_key("kind");
    out.text(partial_kind);
    out.plain_key("apiVersion");
    out.text(version);
  }
  out.plain_key("metadata");
  meta::ObjectMeta copy;
  schema::encode_json(meta::ObjectMeta::descriptor(), &metadata_alone(kind, object, copy), out);
  out.end_object();
}

// The same object in protobuf, where metadata is field 1.
std::string partial_message(const schema::Kind& kind, const schema::Box& object) {
  std::string raw;
  protobuf::Printer(raw).message_field(1, [&] {
    meta::ObjectMeta copy;
    protobuf::print_message(meta::ObjectMeta::descriptor(), &metadata_alone(kind, object, copy),
                            raw);
  });
  return raw;
}

void json_of(const schema::Kind& kind, const schema::Box& object, const PrintOptions& options,
             bool head, bool columns, json::Writer& out) {
  switch (options.response_format.as) {
    case As::partial_metadata:
      return partial_json(kind, object, options.response_format.version, head, out);
    case As::table: {
      TableHead table_head;
      table_head.resource_version = objects::metadata_of(kind, object).resourceVersion;
      table_head.columns = columns;
      table_head.version = options.response_format.version;
      const schema::Box* row = &object;
      return write_table(kind, {&row, 1}, table_head, options.include, options.now, out);
    }
    case As::object:
      break;
  }
  if (head)
    schema::encode_json_object({kind.api_version, kind.kind, {}}, *kind.structure, object.get(),
                               out);
  else
    schema::encode_json(*kind.structure, object.get(), out);
}

std::string protobuf_of(const schema::Kind& kind, const schema::Box& object,
                        const ResponseFormat& format) {
  std::string out;
  if (format.as == As::partial_metadata) {
    protobuf::print_envelope(format.version, partial_kind, partial_message(kind, object), out);
  } else {
    protobuf::print_object({kind.api_version, kind.kind, {}}, *kind.structure, object.get(), out);
  }
  return out;
}

std::string list_kind(const schema::Kind& kind, As as) {
  const auto* custom = custom::as_custom(kind);
  if (custom && as == As::object) return custom->list_kind;
  return (as == As::partial_metadata ? std::string(partial_kind) : std::string(kind.kind)) + "List";
}

std::string_view list_version(const schema::Kind& kind, const ResponseFormat& format) {
  return format.as == As::partial_metadata ? format.version : kind.api_version;
}

std::string item_message(const schema::Kind& kind, const schema::Box& object,
                         const ResponseFormat& format) {
  if (format.as == As::partial_metadata) return partial_message(kind, object);
  std::string message;
  protobuf::print_item({}, *kind.structure, object.get(), message);
  return message;
}

// Built-in objects in a list omit apiVersion and kind, because the list defines them.
bool items_have_heads(const schema::Kind& kind, const ResponseFormat& format) {
  return format.as == As::partial_metadata || custom::as_custom(kind);
}

std::string protobuf_list(const schema::Kind& kind, std::span<const objects::BoxPtr> items,
                          const ListMetadata& list_metadata, const ResponseFormat& format) {
  std::string list;
  protobuf::print_list_meta(
      {list_metadata.resource_version, list_metadata.continue_token, list_metadata.remaining},
      list);
  for (const auto& item : items) protobuf::print_list_item(item_message(kind, *item, format), list);
  std::string out;
  protobuf::print_envelope(list_version(kind, format), list_kind(kind, format.as), list, out);
  return out;
}

std::string table_list(const schema::Kind& kind, std::span<const objects::BoxPtr> items,
                       const ListMetadata& list_metadata, const PrintOptions& options) {
  std::vector<const schema::Box*> rows;
  rows.reserve(items.size());
  for (const auto& item : items) rows.push_back(item.get());
  TableHead head{list_metadata.resource_version, list_metadata.continue_token,
                 list_metadata.remaining, true, options.response_format.version};
  json::Writer out(rows.size() * 512 + 2048);
  write_table(kind, rows, head, options.include, options.now, out);
  return out.take();
}

void begin_json_list(const schema::Kind& kind, const ListMetadata& list_metadata,
                     const ResponseFormat& format, json::Writer& out) {
  const std::string name = list_kind(kind, format.as);
  schema::begin_json_list({list_version(kind, format), name, list_metadata.resource_version,
                           list_metadata.continue_token, list_metadata.remaining,
                           custom::as_custom(kind) && format.as == As::object},
                          out);
}

std::string json_list(const schema::Kind& kind, std::span<const objects::BoxPtr> items,
                      const ListMetadata& list_metadata, const PrintOptions& options) {
  json::Writer out(items.size() * 1024 + 512);
  begin_json_list(kind, list_metadata, options.response_format, out);
  const bool head = items_have_heads(kind, options.response_format);
  for (const auto& item : items) json_of(kind, *item, options, head, false, out);
  schema::end_json_list(out);
  std::string text = out.take();
  // Kubernetes prints an empty list of metadata as null.
  if (items.empty() && options.response_format.as == As::partial_metadata)
    text.replace(text.rfind("[]"), 2, "null");
  return text;
}

void begin_event(std::string_view type, json::Writer& out) {
  out.begin_object();
  out.plain_key("type");
  out.text(type);
  out.plain_key("object");
}

}  // namespace

IncludeObject include_object(const Query& query) {
  auto asked = query_value(query, "includeObject");
  if (asked == "None") return IncludeObject::none;
  if (asked == "Object") return IncludeObject::object;
  return IncludeObject::metadata;
}

std::string status_message(const std::string& status_json) {
  meta::Status status;
  if (!schema::decode_json(status_json, meta::Status::descriptor(), &status).ok()) status = {};
  std::string out;
  protobuf::print_object({"v1", "Status", {}}, meta::Status::descriptor(), &status, out);
  return out;
}

Answer status_answer(const Status& status, const ResponseFormat& response_format) {
  Answer answer;
  answer.status = status.ok() ? 200 : code_mapping(status.code()).http;
  answer.body = status_json(status);
  if (response_format.as == As::object) answer.content_type = content_type(response_format, false);
  if (status.details().retry_after_s > 0)
    answer.headers.emplace_back("retry-after", std::to_string(status.details().retry_after_s));
  return answer;
}

std::string print_object(const schema::Kind& kind, const schema::Box& object,
                         const PrintOptions& options) {
  if (binary(options.response_format)) return protobuf_of(kind, object, options.response_format);
  json::Writer out(2048);
  json_of(kind, object, options, true, true, out);
  return out.take();
}

std::string print_value(std::string_view api_version, std::string_view kind,
                        const schema::Box& value, const ResponseFormat& response_format) {
  std::string text;
  if (binary(response_format)) {
    protobuf::print_object({api_version, kind, {}}, value.type(), value.get(), text);
    return text;
  }
  json::Writer out;
  schema::encode_json_object({api_version, kind, {}}, value.type(), value.get(), out);
  return out.take();
}

bool is_protobuf_list(const ResponseFormat& format) {
  return binary(format) && format.as != As::table;
}

std::string print_list(const schema::Kind& kind, std::span<const objects::BoxPtr> items,
                       const ListMetadata& list_metadata, const PrintOptions& options) {
  if (options.response_format.as == As::table)
    return table_list(kind, items, list_metadata, options);
  if (binary(options.response_format))
    return protobuf_list(kind, items, list_metadata, options.response_format);
  return json_list(kind, items, list_metadata, options);
}

std::string print_item(const schema::Kind& kind, const schema::Box& object,
                       const PrintOptions& options) {
  const ResponseFormat& format = options.response_format;
  if (is_protobuf_list(format)) {
    std::string item;
    protobuf::print_list_item(item_message(kind, object, format), item);
    return item;
  }
  json::Writer out(4096);
  out.put(',');
  if (format.as == As::table)
    write_row(kind, object, format.version, options.include, options.now, out,
              options.default_class);
  else
    json_of(kind, object, options, items_have_heads(kind, format), false, out);
  return out.take();
}

ListFrame list_frame(const schema::Kind& kind, const ListMetadata& list_metadata,
                     const PrintOptions& options, size_t items_bytes) {
  const ResponseFormat& format = options.response_format;
  ListFrame frame;
  if (is_protobuf_list(format)) {
    std::string meta;
    protobuf::print_list_meta(
        {list_metadata.resource_version, list_metadata.continue_token, list_metadata.remaining},
        meta);
    protobuf::begin_envelope(list_version(kind, format), list_kind(kind, format.as),
                             meta.size() + items_bytes, frame.head);
    frame.head += meta;
    protobuf::end_envelope(frame.end);
    return frame;
  }
  frame.end = "]}";
  if (format.as == As::table) {
    frame.head = table_list(kind, {}, list_metadata, options);
    // The rows come last. Without any, they are printed as [] or as null.
    frame.head.resize(frame.head.rfind(':') + 1);
    frame.head += '[';
    return frame;
  }
  json::Writer out(512);
  begin_json_list(kind, list_metadata, format, out);
  frame.head = out.take();
  return frame;
}

std::string print_event(std::string_view type, const schema::Kind& kind, const schema::Box& object,
                        const PrintOptions& options, bool first_row) {
  if (binary(options.response_format)) {
    std::string frame;
    protobuf::print_watch_frame(type, protobuf_of(kind, object, options.response_format), frame);
    return frame;
  }
  json::Writer out(2048);
  begin_event(type, out);
  json_of(kind, object, options, true, first_row, out);
  out.end_object();
  out.put('\n');
  return out.take();
}

std::string print_error_event(const Status& status, const ResponseFormat& response_format) {
  const auto body = status_json(status);
  if (binary(response_format)) {
    std::string frame;
    protobuf::print_watch_frame("ERROR", status_message(body), frame);
    return frame;
  }
  json::Writer out;
  begin_event("ERROR", out);
  out.raw(body);
  out.end_object();
  out.put('\n');
  return out.take();
}

}  // namespace shoal::api
