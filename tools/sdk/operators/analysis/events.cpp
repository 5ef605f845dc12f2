#include "tools/sdk/operators/analysis/events.hpp"

#include <cstdlib>
#include <map>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/protobuf/envelope.hpp"
#include "schema/codec/protobuf/wire.hpp"

namespace shoal::operators {
namespace {

constexpr size_t frame_head_bytes = 4;
// The numbers of protobuf fields: the metadata of any object, and three of its fields.
constexpr uint32_t metadata_field = 1, name_field = 1, uid_field = 5, version_field = 6;

std::string bytes_of_field(std::string_view message, uint32_t number) {
  for (protobuf::Reader reader(message); reader.next();)
    if (reader.number == number && reader.wire == protobuf::Wire::bytes)
      return std::string(reader.bytes);
  return "";
}

struct ReadEvent {
  std::string type, object;
};

ReadEvent read_event(std::string_view event, bool is_protobuf) {
  if (!is_protobuf) {
    const auto tree = json::parse_or_null(event);
    return {json::text_at(tree, "type"), json::print(json::at(tree, "object"))};
  }
  const auto parsed = protobuf::parse_watch_event(event.substr(frame_head_bytes));
  if (!parsed.ok()) return {};
  return {std::string(parsed->type), std::string(parsed->object)};
}

std::string as_added(const std::string& object, bool is_protobuf) {
  if (!is_protobuf) return R"({"type":"ADDED","object":)" + object + "}\n";
  std::string frame;
  protobuf::print_watch_frame("ADDED", object, frame);
  return frame;
}

// Returns 0 if the first event is not complete.
size_t first_event_bytes(std::string_view stream, bool is_protobuf) {
  if (!is_protobuf) return stream.find('\n') + 1;
  size_t length = 0;
  for (const unsigned char byte : stream.substr(0, frame_head_bytes)) length = length << 8 | byte;
  return frame_head_bytes + length <= stream.size() ? frame_head_bytes + length : 0;
}

}  // namespace

Identity identity_of(std::string_view object) {
  const auto number = [](const std::string& text) {
    return std::strtoull(text.c_str(), nullptr, 10);
  };
  if (const auto envelope = protobuf::open_envelope(object); envelope.ok()) {
    const std::string metadata = bytes_of_field(envelope->raw, metadata_field);
    return {bytes_of_field(metadata, name_field), bytes_of_field(metadata, uid_field),
            number(bytes_of_field(metadata, version_field))};
  }
  const auto tree = json::parse_or_null(object);
  const auto& metadata = json::at(tree, "metadata");
  return {json::text_at(metadata, "name"), json::text_at(metadata, "uid"),
          number(json::text_at(metadata, "resourceVersion"))};
}

std::vector<std::string> take_events(std::string& stream, bool protobuf) {
  std::vector<std::string> events;
  std::string_view rest = stream;
  while (const size_t size = first_event_bytes(rest, protobuf)) {
    events.emplace_back(rest.substr(0, size));
    rest.remove_prefix(size);
  }
  stream.erase(0, stream.size() - rest.size());
  return events;
}

std::vector<std::string> merge_events(const std::vector<std::string>& events, bool protobuf) {
  std::vector<std::string> merged = events;
  std::map<std::string, size_t> latest;  // by uid
  std::map<std::string, bool> is_new;
  for (size_t i = 0; i < events.size(); ++i) {
    const auto event = read_event(events[i], protobuf);
    const std::string uid = identity_of(event.object).uid;
    if (uid.empty()) continue;  // a bookmark or an error
    is_new[uid] |= event.type == "ADDED";
    if (const auto earlier = latest.find(uid); earlier != latest.end())
      merged[earlier->second].clear();
    latest[uid] = i;
    if (is_new[uid]) merged[i] = event.type == "DELETED" ? "" : as_added(event.object, protobuf);
  }
  std::erase(merged, "");
  return merged;
}

}  // namespace shoal::operators
