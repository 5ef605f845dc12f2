#pragma once
// YamlFields reads one map of a game day strictly. Every error names its line. Pure.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

// Refers to the text and to its tree, which must outlive it. Each read() leaves `into` unchanged if
// the key is absent.
class YamlFields {
 public:
  YamlFields(std::string_view text, const json::Value& value, std::vector<std::string> path = {})
      : text_(text), value_(&value), path_(std::move(path)) {}

  const json::Value& value() const { return *value_; }
  bool has(std::string_view key) const { return value_->find(key) != nullptr; }
  size_t line() const;  // where this map begins in the text, from 1
  // Returns bad_request with the line of a key, which may be nested: "moment.handling". With an
  // empty key, it has the line of this map.
  Status error(std::string_view key, std::string_view why) const;

  // Fails unless this is a map that has only these keys. `what` names it in the message.
  Status allow_only(std::string_view what, const std::vector<std::string_view>& keys) const;
  YamlFields child(const std::string& key) const;  // the key must exist
  // Fails unless the key has a list that is not empty.
  Result<std::vector<YamlFields>> list(const std::string& key) const;

  // Refuses an empty text.
  Status read(std::string_view key, std::string& into) const;
  Status read(std::string_view key, bool& into) const;
  // Accepts one text or a list of texts. Neither the list nor a text may be empty.
  Status read(std::string_view key, std::vector<std::string>& into) const;
  // These two refuse a value below `least` or above `most`.
  Status read(std::string_view key, std::optional<uint64_t>& into, uint64_t least,
              uint64_t most) const;
  Status read(std::string_view key, Duration& into, Duration least, Duration most) const;

 private:
  std::string_view text_;          // the whole document; only needed to find lines
  const json::Value* value_;       // this map; never null
  std::vector<std::string> path_;  // the keys and list indices that lead from the root to this map
};

}  // namespace shoal::chaos
