#pragma once
// Prints objects and lists in the format that a client requested. Pure.

#include <span>
#include <string>
#include <string_view>

#include "actors/api/rest/call.hpp"
#include "actors/api/table/table.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/view.hpp"

namespace shoal::api {

// Returns how the rows of a Table contain their objects (?includeObject=).
IncludeObject include_object(const Query& query);

struct PrintOptions {
  ResponseFormat response_format;
  IncludeObject include = IncludeObject::metadata;
  WallTime now{};                  // to compute ages in tables
  std::string default_class = {};  // a table of a list marks the object with this name
};

std::string print_object(const schema::Kind& kind, const schema::Box& object,
                         const PrintOptions& options);
// Prints a value that is not a served kind (Scale, a Status). It is never printed as a table.
std::string print_value(std::string_view api_version, std::string_view kind,
                        const schema::Box& value, const ResponseFormat& response_format);

// Converts a Status from JSON to protobuf. Like YAML, that is done just before an answer is sent.
std::string status_message(const std::string& status_json);

struct ListMetadata {
  std::string resource_version;
  std::string continue_token;
  int64_t remaining = 0;
};
std::string print_list(const schema::Kind& kind, std::span<const objects::BoxPtr> items,
                       const ListMetadata& list_metadata, const PrintOptions& options);

// A list that is not empty can also be put together from pieces. print_item() encodes one object
// together with the separator before it; in JSON, the first comma must be left out. list_frame()
// returns the text around the items. Only protobuf needs their size.
struct ListFrame {
  std::string head, end;
};
bool is_protobuf_list(const ResponseFormat& format);
std::string print_item(const schema::Kind& kind, const schema::Box& object,
                       const PrintOptions& options);
ListFrame list_frame(const schema::Kind& kind, const ListMetadata& list_metadata,
                     const PrintOptions& options, size_t items_bytes);

// Prints a watch event with the framing of its format (a line of JSON or a frame of protobuf).
// `type` is ADDED, MODIFIED, DELETED or BOOKMARK. The object of a bookmark contains only a
// resourceVersion and annotations.
std::string print_event(std::string_view type, const schema::Kind& kind, const schema::Box& object,
                        const PrintOptions& options, bool first_row);
std::string print_error_event(const Status& status, const ResponseFormat& response_format);

}  // namespace shoal::api
