#pragma once
// Tables of the group meta.k8s.io: what `kubectl get` prints. The kind's schema and behaviour
// describe the columns (schema/kinds/common/cells.hpp). Pure; ages are relative to `now`.

#include <cstdint>
#include <span>
#include <string>

#include "schema/base/json/writer.hpp"
#include "schema/base/time.hpp"
#include "schema/model/descriptor/box.hpp"

namespace shoal::meta {
struct ObjectMeta;
}

namespace shoal::api {

enum class IncludeObject : uint8_t { none, metadata, object };

struct TableHead {
  std::string resource_version;
  std::string continue_token;
  int64_t remaining = 0;
  bool columns = true;  // false for later events of a watch, which omit the column definitions
  std::string_view version = "meta.k8s.io/v1";
};

void write_table(const schema::Kind& kind, std::span<const schema::Box* const> rows,
                 const TableHead& head, IncludeObject include, WallTime now, json::Writer& out);
// Writes one element of `rows`. `version` is that of the table. The name `default_class` is
// followed by "(default)".
void write_row(const schema::Kind& kind, const schema::Box& row, std::string_view version,
               IncludeObject include, WallTime now, json::Writer& out,
               std::string_view default_class = {});

// Returns the metadata for clients that request only metadata. If an annotation stands for a field
// of the spec, fills `copy` with the metadata without that annotation and returns it.
const meta::ObjectMeta& metadata_alone(const schema::Kind& kind, const schema::Box& object,
                                       meta::ObjectMeta& copy);

}  // namespace shoal::api
