#pragma once
// Model: the API's types, independent of Cap'n Proto. read.hpp creates it, and emit.hpp generates
// C++ from it. Plain values.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::schema::compiler {

// Return the names of the enumerators.
std::string_view name_of(Type type);
std::string_view name_of(Shape shape);
std::string_view name_of(Emit emit);

struct FieldModel {
  std::string name;    // the JSON name
  std::string member;  // the C++ name
  std::string doc;
  uint16_t ordinal = 0;
  Type type = Type::text;
  Shape shape = Shape::single;
  Emit emit = Emit::nonzero;
  uint64_t structure = 0;      // the struct's id, for Type::structure
  std::string structure_name;  // for example core::Container
  Slot slot;
  uint16_t proto = 0, proto_embed = 0;
  bool required = false, listed = false, immutable = false, atomic = false;
  bool other_members = false;
  bool patch_merge = false, patch_replace = false, retain_keys = false;
  ListType list_type = ListType::atomic;
  std::string merge_key, default_json, one_of, format;
  std::vector<std::string> list_keys, enumeration;
  std::optional<int64_t> min, max;
  uint16_t since = 0;
};

struct SubresourceModel {
  std::string name, group, version, kind, verbs;
};

struct ColumnModel {
  std::string name, type, format;
  int priority = 0;
  std::string cell, none, doc;
  bool count = false;
};

struct IndexModel {
  std::string name, path;
};

struct KindModel {
  std::string group, version, plural, singular, verbs;
  std::vector<std::string> short_names, categories;
  bool namespaced = true, has_status = false;
  std::string scale_spec, scale_status, scale_selector;
  std::vector<SubresourceModel> subresources;  // all subresources, by name
  std::vector<ColumnModel> columns;
  bool generation = true, returns_deleted = false, adoptable = false, behaviour = false;
  std::vector<std::string> selectable;
  std::string name_format;
  std::vector<IndexModel> indexes;
};

struct StructModel {
  uint64_t id = 0;
  std::string name, openapi_name, doc;
  uint16_t data_words = 0, pointers = 0;
  bool atomic = false, untagged = false;
  std::vector<FieldModel> fields;  // as declared, which is the order JSON prints
  std::optional<KindModel> kind;
};

struct FileModel {
  std::string path;  // for example schema/kinds/core/core.capnp
  std::string doc;
  std::string namespace_;  // the C++ namespace within shoal::
  std::string group, version;
  // Additional headers, apart from those of the types that are used.
  std::vector<std::string> includes;
  std::vector<StructModel> structs;  // each comes after those that it contains
};

// True if the struct's copy and move functions and its destructor are compiled once, next to its
// tables, instead of in each file that uses the struct. This saves a fifth of the build time. Small
// structs stay aggregates.
bool has_out_of_line_members(const StructModel& type);
// Whether the member is a schema::Boxed: an optional struct.
bool is_boxed(const FieldModel& field);

}  // namespace shoal::schema::compiler
