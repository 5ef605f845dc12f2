#include "schema/codec/yaml/yaml.hpp"

#include <yaml.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "schema/base/check.hpp"
#include "schema/base/json/extent.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::yaml {
namespace {

using json::Value;

// Thrown for invalid content. parse_all() catches it.
struct Refused {
  std::string why;
  size_t line;
};

bool is_deeper_than(const Value& value, size_t levels) {
  if (!value.is_array() && !value.is_object()) return false;
  if (levels == 0) return true;
  const auto deeper = [&](const Value& inside) { return is_deeper_than(inside, levels - 1); };
  return value.is_array() ? std::ranges::any_of(value.elements(), deeper)
                          : std::ranges::any_of(value.members(), deeper, &json::Member::value);
}

std::string_view view_of_yaml_text(const yaml_char_t* text) {
  return text ? reinterpret_cast<const char*>(text) : "";
}

// Reads the events of a text one by one.
class EventReader {
 public:
  explicit EventReader(std::string_view text) {
    SHOAL_CHECK(yaml_parser_initialize(&parser_), "a YAML parser can be allocated");
    const auto* bytes = reinterpret_cast<const unsigned char*>(text.empty() ? "" : text.data());
    yaml_parser_set_input_string(&parser_, bytes, text.size());
  }
  ~EventReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  EventReader(const EventReader&) = delete;
  EventReader& operator=(const EventReader&) = delete;

  // The event is valid until the next call. Returns null after a syntax error.
  const yaml_event_t* next() {
    yaml_event_delete(&event_);
    return yaml_parser_parse(&parser_, &event_) ? &event_ : nullptr;
  }

  // Go's library counts lines from 1 only for errors of the scanner, and never names the first one.
  Status error() const {
    size_t line = parser_.problem_mark.line;
    line = line == 0 ? parser_.context_mark.line : line + (parser_.error == YAML_SCANNER_ERROR);
    const std::string place = line == 0 ? "" : "line " + std::to_string(line) + ": ";
    return {Code::bad_request,
            "yaml: " + place + (parser_.problem ? parser_.problem : "out of memory")};
  }

 private:
  yaml_parser_t parser_{};
  yaml_event_t event_{};
};

// Creates trees from events, and expands aliases up to the limits.
class Builder {
 public:
  Builder(const Limits& limits, std::vector<std::string>* repeated)
      : limits_(limits), repeated_(repeated) {}

  std::vector<Value> take() { return std::move(documents_); }

  void add(const yaml_event_t& event) {
    const yaml_mark_t& mark = event.start_mark;
    switch (event.type) {
      case YAML_DOCUMENT_START_EVENT:
        return anchors_.clear();
      case YAML_ALIAS_EVENT:
        return add_alias(mark, view_of_yaml_text(event.data.alias.anchor));
      case YAML_SCALAR_EVENT:
        return add_scalar(event);
      case YAML_SEQUENCE_START_EVENT:
        nodes_ += view_of_yaml_text(event.data.sequence_start.tag).size() / text_bytes_per_node;
        return open(mark, Value::array(), view_of_yaml_text(event.data.sequence_start.anchor));
      case YAML_MAPPING_START_EVENT:
        nodes_ += view_of_yaml_text(event.data.mapping_start.tag).size() / text_bytes_per_node;
        return open(mark, Value::object(), view_of_yaml_text(event.data.mapping_start.anchor));
      case YAML_SEQUENCE_END_EVENT:
      case YAML_MAPPING_END_EVENT:
        return close();
      default:
        return;
    }
  }

 private:
  // Counts long text as several nodes, so that aliases and tag prefixes cannot repeat it for free.
  static constexpr size_t text_bytes_per_node = 16;

  // A container that is being filled. `key` is set while a map's value is awaited.
  struct Frame {
    Value value;
    std::string anchor;  // empty: none
    yaml_mark_t mark;
    size_t nodes_before;
    std::optional<std::string> key;
    size_t key_line = 0;
    std::map<std::string, size_t, std::less<>> places;  // positions of a map's keys
    std::vector<Value> merges;                          // values of the key <<
  };
  struct Anchored {
    Value value;
    size_t nodes;
  };

  void add_alias(const yaml_mark_t& mark, std::string_view anchor) {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end())
      throw Refused{"unknown anchor '" + std::string(anchor) + "' referenced", mark.line};
    if (is_deeper_than(found->second.value, limits_.depth_max - frames_.size()))
      throw Refused{"nested too deep", mark.line};
    has_aliases_ = true;
    finish(mark, found->second.value, "", found->second.nodes);
  }

  void add_scalar(const yaml_event_t& event) {
    const auto& scalar = event.data.scalar;
    const std::string_view text(reinterpret_cast<const char*>(scalar.value), scalar.length);
    const std::string_view tag = view_of_yaml_text(scalar.tag);
    const bool typed = tag.empty()
                           ? scalar.style == YAML_PLAIN_SCALAR_STYLE
                           : tag == YAML_INT_TAG || tag == YAML_FLOAT_TAG || tag == YAML_BOOL_TAG;
    finish(event.start_mark,
           tag == YAML_NULL_TAG ? Value()
           : typed              ? plain_scalar(text)
                                : Value(text),
           view_of_yaml_text(scalar.anchor), 1 + (text.size() + tag.size()) / text_bytes_per_node);
  }

  void open(const yaml_mark_t& mark, Value value, std::string_view anchor) {
    if (frames_.size() >= limits_.depth_max) throw Refused{"nested too deep", mark.line};
    frames_.push_back({std::move(value), std::string(anchor), mark, nodes_, {}, 0, {}, {}});
  }

  void close() {
    Frame frame = std::move(frames_.back());
    frames_.pop_back();
    for (const Value& merge : frame.merges) add_missing(frame, merge);
    finish(frame.mark, std::move(frame.value), frame.anchor, 1, frame.nodes_before);
  }

  static void add_missing(Frame& frame, const Value& merge) {
    if (merge.is_array())
      for (const Value& one : merge.elements()) add_missing(frame, one);
    if (!merge.is_object()) return;
    for (const json::Member& member : merge.members())
      if (frame.places.emplace(member.key, frame.places.size()).second)
        frame.value.members().push_back(member);
  }

  void finish(const yaml_mark_t& mark, Value value, std::string_view anchor, size_t nodes) {
    finish(mark, std::move(value), anchor, nodes, nodes_);
  }
  void finish(const yaml_mark_t& mark, Value value, std::string_view anchor, size_t nodes,
              size_t nodes_before) {
    nodes_ += nodes;
    if (!anchor.empty()) anchored_nodes_ += nodes_ - nodes_before;
    if (std::max(nodes_, anchored_nodes_) > limits_.nodes_max)
      throw Refused{
          has_aliases_ ? "document contains excessive aliasing" : "document has too many values",
          mark.line};
    if (!anchor.empty()) anchors_[std::string(anchor)] = {value, nodes_ - nodes_before};
    if (frames_.empty()) {
      if (!value.is_null()) documents_.push_back(std::move(value));
      return;
    }
    Frame& frame = frames_.back();
    if (frame.value.is_array()) {
      frame.value.elements().push_back(std::move(value));
    } else if (!frame.key) {
      frame.key = key_text(mark, value);
      frame.key_line = mark.line;
    } else {
      add_member(frame, std::move(value));
    }
  }

  // JSON keys are strings, so numbers, booleans and null are converted to text.
  static std::string key_text(const yaml_mark_t& mark, const Value& key) {
    if (key.is_text()) return key.text();
    if (key.is_array() || key.is_object())
      throw Refused{"invalid map key: a list or a map", mark.line};
    return json::print(key);
  }

  void add_member(Frame& frame, Value value) {
    std::string key = *std::exchange(frame.key, std::nullopt);
    if (key == "<<") return frame.merges.push_back(std::move(value));
    const auto [place, added] = frame.places.emplace(key, frame.places.size());
    if (added) return frame.value.members().push_back({std::move(key), std::move(value)});
    const std::string why = "key \"" + key + "\" already set in map";
    if (!repeated_) throw Refused{why, frame.key_line};
    if (repeated_->size() < repeated_max)
      repeated_->push_back("line " + std::to_string(frame.key_line + 1) + ": " + why);
    frame.value.members()[place->second].value = std::move(value);
  }

  static constexpr size_t repeated_max = 100;

  const Limits& limits_;
  std::vector<std::string>* repeated_;
  size_t nodes_ = 0;
  size_t anchored_nodes_ = 0;  // each anchor keeps a copy, also inside another anchor
  bool has_aliases_ = false;
  std::vector<Frame> frames_;
  std::map<std::string, Anchored, std::less<>> anchors_;
  std::vector<Value> documents_;
};

// libyaml compares each %TAG directive with all earlier ones, before it returns an event.
bool has_too_many_directives(std::string_view text) {
  constexpr size_t directives_max = 100;
  size_t count = 0;
  for (size_t at = text.find("%TAG"); at != text.npos; at = text.find("%TAG", at + 1))
    count += at == 0 || text[at - 1] == '\n' || text[at - 1] == '\r' || (text[at - 1] & 0x80) != 0;
  return count > directives_max;
}

// Most programs send JSON, which is also YAML, and the parser for JSON is many times as fast.
// Returns null if the text is not JSON or if YAML has something to report about it.
std::optional<Value> parse_as_json(std::string_view text, const Limits& limits) {
  const size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || (text[first] != '{' && text[first] != '['))
    return std::nullopt;
  if (!json::check_values(text).ok()) return std::nullopt;
  const bool ascii = std::ranges::none_of(text, [](char c) { return (c & 0x80) != 0; });
  if (!ascii && json::repair_utf8(text) != text) return std::nullopt;
  std::vector<std::string> repeated;
  auto value = json::parse(text, {limits.size_max_bytes, limits.depth_max}, &repeated);
  if (!value.ok() || !repeated.empty()) return std::nullopt;
  return std::move(*value);
}

bool opens(const yaml_event_t& event) {
  return event.type == YAML_SEQUENCE_START_EVENT || event.type == YAML_MAPPING_START_EVENT;
}

bool closes(const yaml_event_t& event) {
  return event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT ||
         event.type == YAML_STREAM_END_EVENT;
}

// Reads the rest of the value that begins with `event`, and returns the event after it.
const yaml_event_t* after_value(EventReader& reader, const yaml_event_t* event) {
  for (int depth = 0; event; event = reader.next()) {
    depth += opens(*event) - closes(*event);
    if (depth <= 0) return reader.next();
  }
  return nullptr;
}

// `event` opens a list or a map. Returns the first event of the element or the key `name`, if any.
const yaml_event_t* find_child(EventReader& reader, const yaml_event_t* event,
                               std::string_view name) {
  const bool is_map = event->type == YAML_MAPPING_START_EVENT;
  event = reader.next();
  for (size_t index = 0; event && !closes(*event); ++index) {
    const bool is_key = is_map && index % 2 == 0 && event->type == YAML_SCALAR_EVENT;
    if (is_key ? view_of_yaml_text(event->data.scalar.value) == name
               : !is_map && std::to_string(index) == name)
      return event;
    event = after_value(reader, event);
  }
  return nullptr;
}

}  // namespace

size_t line_of(std::string_view text, const std::vector<std::string>& path) {
  EventReader reader(text);
  const yaml_event_t* event = reader.next();
  while (event && !opens(*event) && !closes(*event)) event = reader.next();
  size_t line = event && opens(*event) ? event->start_mark.line : 0;
  for (const auto& name : path) {
    if (!event || !opens(*event)) break;
    const bool is_map = event->type == YAML_MAPPING_START_EVENT;
    event = find_child(reader, event, name);
    if (!event) break;
    line = event->start_mark.line;
    if (is_map) event = reader.next();
  }
  return line + 1;
}

Result<std::vector<Value>> parse_all(std::string_view text, const Limits& limits,
                                     std::vector<std::string>* repeated) {
  if (text.size() > limits.size_max_bytes)
    return Status(Code::too_large,
                  "YAML text is longer than " + std::to_string(limits.size_max_bytes) + " bytes");
  if (auto value = parse_as_json(text, limits)) {
    std::vector<Value> documents;
    documents.push_back(std::move(*value));
    return documents;
  }
  // The check for directives cannot read UTF-16, which libyaml would accept.
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    return Status(Code::bad_request, "yaml: the text must be encoded in UTF-8");
  if (has_too_many_directives(text))
    return Status(Code::bad_request, "yaml: the text has too many %TAG directives");
  Builder builder(limits, repeated);
  EventReader reader(text);
  try {
    for (const yaml_event_t* event; (event = reader.next()) != nullptr; builder.add(*event))
      if (event->type == YAML_STREAM_END_EVENT) return builder.take();
  } catch (const Refused& refused) {
    return Status(Code::bad_request,
                  "yaml: line " + std::to_string(refused.line + 1) + ": " + refused.why);
  }
  return reader.error();
}

Result<Value> parse(std::string_view text, const Limits& limits) {
  SHOAL_ASSIGN(std::vector<Value> documents, parse_all(text, limits));
  if (documents.empty()) return Value();
  if (documents.size() > 1) return Status(Code::bad_request, "yaml: more than one document");
  return std::move(documents[0]);
}

}  // namespace shoal::yaml
