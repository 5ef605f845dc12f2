#include "schema/yaml/yaml.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <map>
#include <optional>
#include <sstream>

#include "schema/json/parse.hpp"
#include "schema/json/writer.hpp"
#include "schema/yaml/go_message.hpp"

namespace shoal::yaml {
namespace {

using json::Value;

// Thrown for invalid content. parse_all() catches it together with the exceptions of yaml-cpp.
struct Refused {
  std::string why;
  int line;
};

bool is_deeper_than(const Value& value, size_t levels) {
  if (!value.is_array() && !value.is_object()) return false;
  if (levels == 0) return true;
  const auto deeper = [&](const Value& inside) { return is_deeper_than(inside, levels - 1); };
  return value.is_array() ? std::ranges::any_of(value.elements(), deeper)
                          : std::ranges::any_of(value.members(), deeper, &json::Member::value);
}

// Creates trees from the events of yaml-cpp's parser. The nodes of yaml-cpp are not used, because
// aliased nodes are shared there, and visiting them would expand them without a limit.
class Builder : public YAML::EventHandler {
 public:
  Builder(const Limits& limits, std::vector<std::string>* repeated)
      : limits_(limits), repeated_(repeated) {}

  std::vector<Value> take() { return std::move(documents_); }

  void OnDocumentStart(const YAML::Mark&) override {
    root_ = Value();
    has_root_ = false;
    anchors_.clear();
  }
  void OnDocumentEnd() override {
    if (has_root_ && !root_.is_null()) documents_.push_back(std::move(root_));
  }
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    finish(mark, Value(), anchor, 1);
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) throw Refused{"an alias refers to what contains it", mark.line};
    if (is_deeper_than(found->second.value, limits_.depth_max - frames_.size()))
      throw Refused{"nested too deep", mark.line};
    finish(mark, found->second.value, YAML::NullAnchor, found->second.nodes);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    if (json::repair_utf8(text) != text) throw Refused{"text is not valid UTF-8", mark.line};
    finish(mark, scalar(tag, text), anchor, 1 + text.size() / text_bytes_per_node);
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    open(mark, Value::array(), anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    open(mark, Value::object(), anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  // Counts long text as several nodes, so that aliases cannot repeat it for free.
  static constexpr size_t text_bytes_per_node = 64;

  // A container that is being filled. `key` is set while a map's value is awaited.
  struct Frame {
    Value value;
    YAML::anchor_t anchor;
    YAML::Mark mark;
    size_t nodes_before;
    std::optional<std::string> key;
    int key_line = 0;
    std::map<std::string, size_t, std::less<>> places;  // positions of a map's keys
    std::vector<Value> merges;                          // values of the key <<
  };
  struct Anchored {
    Value value;
    size_t nodes;
  };

  static Value scalar(const std::string& tag, const std::string& text) {
    if (tag == "?" || tag.empty()) return plain_scalar(text);
    if (tag == "tag:yaml.org,2002:null") return {};
    const bool typed = tag == "tag:yaml.org,2002:int" || tag == "tag:yaml.org,2002:float" ||
                       tag == "tag:yaml.org,2002:bool";
    return typed ? plain_scalar(text) : Value(text);
  }

  void open(const YAML::Mark& mark, Value value, YAML::anchor_t anchor) {
    if (frames_.size() >= limits_.depth_max) throw Refused{"nested too deep", mark.line};
    frames_.push_back({std::move(value), anchor, mark, nodes_, {}, 0, {}, {}});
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

  void finish(const YAML::Mark& mark, Value value, YAML::anchor_t anchor, size_t nodes) {
    finish(mark, std::move(value), anchor, nodes, nodes_);
  }
  void finish(const YAML::Mark& mark, Value value, YAML::anchor_t anchor, size_t nodes,
              size_t nodes_before) {
    nodes_ += nodes;
    if (anchor != YAML::NullAnchor) anchored_nodes_ += nodes_ - nodes_before;
    if (std::max(nodes_, anchored_nodes_) > limits_.nodes_max)
      throw Refused{"document contains excessive aliasing", mark.line};
    if (anchor != YAML::NullAnchor) anchors_[anchor] = {value, nodes_ - nodes_before};
    if (frames_.empty()) {
      root_ = std::move(value);
      has_root_ = true;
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
  static std::string key_text(const YAML::Mark& mark, const Value& key) {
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
  Value root_;
  bool has_root_ = false;
  std::vector<Frame> frames_;
  std::map<YAML::anchor_t, Anchored> anchors_;
  std::vector<Value> documents_;
};

Status refusal(const std::string& why, int line) {
  return {Code::bad_request, "yaml: line " + std::to_string(line + 1) + ": " + why};
}

Status syntax_error(std::string_view text, const YAML::Exception& exception) {
  return {Code::bad_request, "yaml: " + go_message(text, exception.msg, exception.mark.line)};
}

// Most programs send JSON, which is also YAML, and the parser for JSON is many times as fast.
// Returns null if the text is not JSON or if YAML has something to report about it.
std::optional<Value> parse_as_json(std::string_view text, const Limits& limits) {
  const size_t first = text.find_first_not_of(" \t\r\n");
  if (first == std::string_view::npos || text[first] != '{') return std::nullopt;
  const bool ascii = std::ranges::none_of(text, [](char c) { return (c & 0x80) != 0; });
  if (!ascii && json::repair_utf8(text) != text) return std::nullopt;
  std::vector<std::string> repeated;
  auto value = json::parse(text, {limits.size_max_bytes, limits.depth_max}, &repeated);
  if (!value.ok() || !repeated.empty()) return std::nullopt;
  return std::move(*value);
}

}  // namespace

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
  Builder builder(limits, repeated);
  try {
    std::istringstream in{std::string(text)};
    YAML::Parser parser(in);
    while (parser.HandleNextDocument(builder)) continue;
  } catch (const Refused& refused) {
    return refusal(refused.why, refused.line);
  } catch (const YAML::Exception& exception) {
    return syntax_error(text, exception);
  } catch (const std::exception& exception) {
    return refusal(exception.what(), 0);
  }
  return builder.take();
}

Result<Value> parse(std::string_view text, const Limits& limits) {
  SHOAL_ASSIGN(std::vector<Value> documents, parse_all(text, limits));
  if (documents.empty()) return Value();
  if (documents.size() > 1) return Status(Code::bad_request, "yaml: more than one document");
  return std::move(documents[0]);
}

}  // namespace shoal::yaml
