#pragma once
// The wrappers of messages in Kubernetes' protobuf format: the magic number and runtime.Unknown of
// every object, the frames of a watch, and lists. Pure; accepts any bytes.

#include <cstdint>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::protobuf {

// runtime.Unknown. The string_views refer to the parsed text.
struct Envelope {
  std::string_view api_version;
  std::string_view kind;
  std::string_view raw;  // the message
  std::string_view content_type;
};

// Code::bad_request: the magic number is missing, or the envelope is malformed.
Result<Envelope> open_envelope(std::string_view body);
void print_envelope(std::string_view api_version, std::string_view kind, std::string_view raw,
                    std::string& out);
// The same in two parts, for a message of `raw_size` bytes that the caller writes between them.
void begin_envelope(std::string_view api_version, std::string_view kind, size_t raw_size,
                    std::string& out);
void end_envelope(std::string& out);

// Writes an object with its envelope. If resource_version is not empty, it replaces the one in the
// metadata.
struct ObjectHead {
  std::string_view api_version;
  std::string_view kind;
  std::string_view resource_version;
};
void print_object(const ObjectHead& head, const schema::Struct& type, const void* value,
                  std::string& out);
// Writes only the message, as part of a list.
void print_item(std::string_view resource_version, const schema::Struct& type, const void* value,
                std::string& out);

// A list is the message {1: ListMeta, 2: items}. The items have no envelope.
struct ListMeta {
  std::string_view resource_version;
  std::string_view continue_token;
  int64_t remaining_items = 0;
};
void print_list_meta(const ListMeta& meta, std::string& out);
void print_list_item(std::string_view item, std::string& out);

// One event of a watch as a frame: four bytes of length, most significant first, then a WatchEvent
// {1: type, 2: RawExtension {1: object}}. The object has an envelope; the event has none.
void print_watch_frame(std::string_view type, std::string_view object, std::string& out);
struct WatchEvent {
  std::string_view type;
  std::string_view object;
};
// Parses the event of a frame. `frame` does not include the length.
Result<WatchEvent> parse_watch_event(std::string_view frame);

}  // namespace shoal::protobuf
