#include "actors/api/table/table.hpp"

#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/pod_cells.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

void text(json::Writer& out, std::string_view key, std::string_view value) {
  out.plain_key(key);
  out.text(value);
}

void write_head(const TableHead& head, json::Writer& out) {
  text(out, "kind", "Table");
  text(out, "apiVersion", head.version);
  out.plain_key("metadata");
  out.begin_object();
  if (!head.resource_version.empty()) text(out, "resourceVersion", head.resource_version);
  if (!head.continue_token.empty()) text(out, "continue", head.continue_token);
  if (head.remaining > 0) {
    out.plain_key("remainingItemCount");
    out.integer(head.remaining);
  }
  out.end_object();
}

void write_columns(const schema::Kind& kind, bool wanted, json::Writer& out) {
  out.plain_key("columnDefinitions");
  if (!wanted) return out.null();
  out.begin_array();
  for (const auto& column : kind.columns) {
    out.begin_object();
    text(out, "name", column.name);
    text(out, "type", column.type);
    text(out, "format", column.format);
    text(out, "description", column_description(kind, column));
    out.plain_key("priority");
    out.integer(column.priority);
    out.end_object();
  }
  out.end_array();
}

// Writes the condition `Completed` of finished pods next to the cells, where kubectl uses it to
// hide such rows.
void write_conditions(const schema::Box& row, json::Writer& out) {
  auto condition = completed_condition(row);
  if (condition.reason.empty()) return;
  out.plain_key("conditions");
  out.begin_array();
  out.begin_object();
  text(out, "type", "Completed");
  text(out, "status", "True");
  text(out, "reason", condition.reason);
  text(out, "message", condition.message);
  out.end_object();
  out.end_array();
}

void write_object(const schema::Kind& kind, const schema::Box& row, IncludeObject include,
                  std::string_view version, json::Writer& out) {
  out.plain_key("object");
  if (include == IncludeObject::none) return out.null();
  if (include == IncludeObject::object)
    return schema::encode_json_object({kind.api_version, kind.kind, {}}, *kind.structure, row.get(),
                                      out);
  out.begin_object();
  text(out, "kind", "PartialObjectMetadata");
  text(out, "apiVersion", version);
  out.plain_key("metadata");
  meta::ObjectMeta copy;
  schema::encode_json(meta::ObjectMeta::descriptor(), &metadata_alone(kind, row, copy), out);
  out.end_object();
}

}  // namespace

const meta::ObjectMeta& metadata_alone(const schema::Kind& kind, const schema::Box& object,
                                       meta::ObjectMeta& copy) {
  const auto& metadata = objects::metadata_of(kind, object);
  const std::string_view hidden = behaviour_of(kind).spec_annotation;
  const auto is_hidden = [&](const auto& entry) { return entry.first.starts_with(hidden); };
  if (hidden.empty() || std::ranges::none_of(metadata.annotations, is_hidden)) return metadata;
  copy = metadata;
  for (const auto& [key, value] : metadata.annotations)
    if (key.starts_with(hidden)) copy.annotations.erase(key);
  return copy;
}

void write_row(const schema::Kind& kind, const schema::Box& row, std::string_view version,
               IncludeObject include, WallTime now, json::Writer& out,
               std::string_view default_class) {
  schema::Box marked;
  if (!default_class.empty() && objects::metadata_of(kind, row).name == default_class) {
    marked = row.clone();
    objects::metadata_of(kind, marked).name += " (default)";
  }
  out.begin_object();
  out.plain_key("cells");
  out.begin_array();
  write_cells(kind, marked.get() ? marked : row, AgeFormatter{now}, out);
  out.end_array();
  write_conditions(row, out);
  write_object(kind, row, include, version, out);
  out.end_object();
}

void write_table(const schema::Kind& kind, std::span<const schema::Box* const> rows,
                 const TableHead& head, IncludeObject include, WallTime now, json::Writer& out) {
  out.begin_object();
  write_head(head, out);
  write_columns(kind, head.columns, out);
  out.plain_key("rows");
  // Kubernetes has no printer for such a kind.
  if (rows.empty() && kind.columns.size() == 2 && kind.columns.back().name == "Created At") {
    out.null();
    return out.end_object();
  }
  out.begin_array();
  for (const schema::Box* row : rows) write_row(kind, *row, head.version, include, now, out);
  out.end_array();
  out.end_object();
}

}  // namespace shoal::api
