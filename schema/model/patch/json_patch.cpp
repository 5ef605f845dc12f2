#include <algorithm>
#include <charconv>
#include <optional>

#include "schema/base/json/extent.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/patch/patch.hpp"

namespace shoal::patch {
namespace {

using json::Value;

constexpr size_t json_patch_work_max = 20'000'000;

Status refused() {
  return {Code::invalid, "the server rejected our request due to an error in our request",
          StatusDetails{}};
}

// Splits a JSON pointer into tokens: "" has none, and "/a~1b" has the token "a/b". Returns nullopt
// if it does not begin with a slash.
std::optional<std::vector<std::string>> split(std::string_view pointer) {
  std::vector<std::string> tokens;
  if (pointer.empty()) return tokens;
  if (pointer[0] != '/') return std::nullopt;
  for (size_t i = 0; i < pointer.size(); ++i) {
    if (pointer[i] == '/') {
      tokens.emplace_back();
    } else if (pointer[i] == '~' && i + 1 < pointer.size() &&
               (pointer[i + 1] == '0' || pointer[i + 1] == '1')) {
      tokens.back() += pointer[++i] == '0' ? '~' : '/';
    } else {
      tokens.back() += pointer[i];
    }
  }
  return tokens;
}

// Returns the index into a list with `size` elements. Negative indexes count from the end.
std::optional<size_t> index_of(const std::string& token, size_t size) {
  int64_t index = 0;
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), index);
  if (error != std::errc() || end != token.data() + token.size()) return std::nullopt;
  if (index < 0) index += static_cast<int64_t>(size);
  if (index < 0 || index >= static_cast<int64_t>(size)) return std::nullopt;
  return static_cast<size_t>(index);
}

Value* step(Value& parent, const std::string& token) {
  if (parent.is_object()) return parent.find(token);
  if (!parent.is_array()) return nullptr;
  const auto index = index_of(token, parent.elements().size());
  return index ? &parent.elements()[*index] : nullptr;
}

// Counts the levels of a tree.
size_t depth_of(const Value& value) {
  size_t inside = 0;
  if (value.is_array())
    for (const Value& element : value.elements()) inside = std::max(inside, depth_of(element));
  if (value.is_object())
    for (const json::Member& member : value.members())
      inside = std::max(inside, depth_of(member.value));
  return inside + 1;
}

// Functions that walk through trees are recursive. A value that is copied into itself doubles its
// depth, so a few operations could exhaust the stack.
bool is_too_deep(const std::vector<std::string>& path, const Value& value) {
  return path.size() + depth_of(value) > json::ParseLimits().depth_max + 1;
}

// Applies operations to a document. Each function returns false if the operation cannot be applied.
class Patcher {
 public:
  explicit Patcher(Value document) : document_(std::move(document)) {}

  Value take() { return std::move(document_); }
  size_t copied_bytes() const { return copied_bytes_; }
  size_t work() const { return work_; }

  bool apply(const Value& operation) {
    const std::string_view op = json::at(operation, "op").text_or_empty();
    const Value* content = operation.find("value");
    const auto path = pointer(operation, "path");
    if (!path) return false;
    if (op == "remove") return remove(*path);
    if (op == "add") return add(*path, content ? *content : Value());
    if (op == "replace") return content && replace(*path, *content);
    if (op == "test") return test(*path, content ? *content : Value());
    const auto from = pointer(operation, "from");
    if (!from) return false;
    if (op == "move") return move(*from, *path);
    if (op == "copy") return copy(*from, *path);
    return false;
  }

 private:
  using Path = std::vector<std::string>;

  static std::optional<Path> pointer(const Value& operation, std::string_view key) {
    const Value* value = operation.find(key);
    return value && value->is_text() ? split(value->text()) : std::nullopt;
  }

  // Returns the value at the path without its last `up` tokens. nullptr if it does not exist.
  Value* find(const Path& path, size_t up = 0) {
    Value* at = &document_;
    for (size_t i = 0; at && i + up < path.size(); ++i) {
      if (at->is_object()) work_ += at->members().size();
      at = step(*at, path[i]);
    }
    // Counts the work of the caller, which will search or move the content of this parent.
    if (at && up > 0 && at->is_object()) work_ += at->members().size();
    if (at && up > 0 && at->is_array() && path.back() != "-") work_ += at->elements().size();
    return at;
  }

  bool add(const Path& path, Value value) {
    if (is_too_deep(path, value)) return false;
    if (path.empty()) {
      document_ = std::move(value);
      return true;
    }
    Value* parent = find(path, 1);
    if (!parent) return false;
    const std::string& token = path.back();
    if (parent->is_object()) {
      parent->set(token, std::move(value));
      return true;
    }
    if (!parent->is_array()) return false;
    auto& list = parent->elements();
    // An element can also be added after the last one; that is what -1 means here.
    const auto index = token == "-" ? list.size() : index_of(token, list.size() + 1);
    if (!index) return false;
    list.insert(list.begin() + static_cast<ptrdiff_t>(*index), std::move(value));
    return true;
  }

  bool remove(const Path& path) {
    Value* parent = path.empty() ? nullptr : find(path, 1);
    if (!parent) return false;
    if (parent->is_object()) return parent->erase(path.back());
    if (!parent->is_array()) return false;
    const auto index = index_of(path.back(), parent->elements().size());
    if (!index) return false;
    parent->elements().erase(parent->elements().begin() + static_cast<ptrdiff_t>(*index));
    return true;
  }

  bool replace(const Path& path, const Value& value) {
    Value* old = find(path);
    // Unlike RFC 6902, Kubernetes lets this add a missing member of an object.
    if (!old) {
      const Value* parent = find(Path(path.begin(), path.end() - 1));
      return parent && parent->is_object() && add(path, value);
    }
    if (is_too_deep(path, value)) return false;
    *old = value;
    return true;
  }

  bool move(const Path& from, const Path& path) {
    const bool into_itself =
        path.size() > from.size() && std::equal(from.begin(), from.end(), path.begin());
    const Value* found = into_itself || from.empty() ? nullptr : find(from);
    if (!found) return false;
    work_ += json::weight_of(*found) / 2;
    Value value = *found;
    return remove(from) && add(path, std::move(value));
  }

  bool copy(const Path& from, const Path& path) {
    const Value* found = find(from);
    // Unlike RFC 6902, Kubernetes copies a missing member of an object as null.
    if (!found) {
      const Value* parent = find(from, 1);
      return parent && parent->is_object() && add(path, Value());
    }
    copied_bytes_ += json::print(*found).size();
    return copied_bytes_ > copied_max_bytes || add(path, *found);
  }

  // A missing value equals null.
  bool test(const Path& path, const Value& expected) {
    const Value* found = find(path);
    return found ? *found == expected : expected.is_null() && find(path, 1);
  }

  Value document_;
  size_t copied_bytes_ = 0;
  size_t work_ = 0;  // in steps of a few nanoseconds: members compared, elements moved
};

}  // namespace

Result<Value> apply_json_patch(Value document, const Value& operations, const Value** failed) {
  if (!operations.is_array())
    return Status(Code::bad_request,
                  "error decoding patch: json: cannot unmarshal object into Go value of type "
                  "jsonpatch.Patch");
  const size_t count = operations.elements().size();
  if (count > operations_max)
    return Status(Code::too_large,
                  "Request entity too large: The allowed maximum operations in a JSON patch is " +
                      std::to_string(operations_max) + ", got " + std::to_string(count));
  Patcher patcher(std::move(document));
  for (const Value& operation : operations.elements()) {
    if (!patcher.apply(operation)) {
      if (failed) *failed = &operation;
      return refused();
    }
    if (patcher.work() > json_patch_work_max)
      return Status(Code::too_large,
                    "Request entity too large: the JSON patch has too many operations for an "
                    "object of this size; send a merge patch or several smaller patches");
    if (patcher.copied_bytes() > copied_max_bytes)
      return Status(Code::too_large,
                    "Request entity too large: Unable to complete the copy, the accumulated size "
                    "increase of copy is " +
                        std::to_string(patcher.copied_bytes()) + ", exceeding the limit " +
                        std::to_string(copied_max_bytes));
  }
  return patcher.take();
}

}  // namespace shoal::patch
