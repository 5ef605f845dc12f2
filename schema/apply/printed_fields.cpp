// Changes FieldsV1 texts directly, without converting them to sets.

#include "schema/apply/field_set.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::apply {
namespace {

using Node = FieldSet::Node;

constexpr std::string_view self = R"(".":{})";

// Reads the members of an object in a text of print_fields(), whose values are all objects.
class Cursor {
 public:
  // `object` begins with a brace, and may be followed by more text.
  explicit Cursor(std::string_view object) : text_(object) {}

  struct Member {
    std::string_view key;    // with quotes
    std::string_view value;  // with braces
    std::string_view whole() const {
      return {key.data(), static_cast<size_t>(value.data() + value.size() - key.data())};
    }
  };
  // Returns false at the end of the object.
  bool next(Member& member) {
    if (at_ + 1 >= text_.size() || text_[at_] == '}' || text_[at_ + 1] == '}') return false;
    const size_t key = ++at_;
    skip_text();
    member.key = text_.substr(key, at_ - key);
    const size_t value = ++at_;
    skip_object();
    member.value = text_.substr(value, at_ - value);
    return true;
  }

 private:
  void skip_text() {
    for (++at_; at_ < text_.size() && text_[at_] != '"'; ++at_)
      if (text_[at_] == '\\') ++at_;
    ++at_;
  }
  void skip_object() {
    int depth = 0;
    do {
      if (at_ >= text_.size()) return;
      if (text_[at_] == '"') {
        skip_text();
        continue;
      }
      depth += text_[at_] == '{' ? 1 : text_[at_] == '}' ? -1 : 0;
      ++at_;
    } while (depth > 0);
  }

  std::string_view text_;
  size_t at_ = 0;  // at the opening brace or the comma before the next member
};

// The element that a key stands for.
std::string element_in(std::string_view key) {
  const std::string_view text = key.substr(1, key.size() - 2);
  std::string element;
  element.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    const bool is_escape = text[i] == '\\';
    if (is_escape) ++i;
    if (is_escape && i < text.size() && text[i] != '"' && text[i] != '\\') {
      const auto plain = json::parse(key);  // rare: a control character
      return plain ? plain->text() : std::string(text);
    }
    element += text[i];
  }
  return element;
}

bool is_self(const Cursor::Member& member) {
  return member.key == self.substr(0, 3);
}
bool has_self(std::string_view value) {
  return value.size() == 2 || value.substr(1).starts_with(self);
}

class Editor {
 public:
  explicit Editor(size_t size) { out_.reserve(size); }
  std::string take() { return std::move(out_); }

  void subtract(std::string_view object, const FieldSet& gone) {
    out_ += '{';
    Cursor cursor(object);
    for (Cursor::Member member; cursor.next(member);) {
      if (is_self(member)) continue;  // written by the caller
      const Node* node = gone.empty() ? nullptr : gone.find(element_in(member.key));
      if (!node) {
        add(member.whole());
        continue;
      }
      const size_t before = out_.size();
      add(member.key);
      out_ += ':';
      const size_t value = out_.size();
      const bool kept = has_self(member.value) && !node->member;
      subtract(member.value, node->below);
      close_value(value, kept);
      if (!kept && out_.size() == value + 2) out_.resize(before);
    }
    out_ += '}';
  }

  void unite(std::string_view object, const FieldSet& more) {
    out_ += '{';
    auto node = more.nodes().begin();
    const auto end = more.nodes().end();
    Cursor cursor(object);
    for (Cursor::Member member; cursor.next(member);) {
      if (is_self(member)) continue;
      if (node == end) {
        add(member.whole());
        continue;
      }
      const std::string element = element_in(member.key);
      while (node != end && compare_elements(node->element, element) < 0) add(*node++);
      if (node == end || node->element != element) {
        add(member.whole());
        continue;
      }
      add(member.key);
      out_ += ':';
      const size_t value = out_.size();
      unite(member.value, node->below);
      close_value(value, has_self(member.value) || node->member);
      ++node;
    }
    while (node != end) add(*node++);
    out_ += '}';
  }

 private:
  void add(std::string_view text) {
    if (out_.back() != '{') out_ += ',';
    out_ += text;
  }
  void add(const Node& node) {
    FieldSet one;
    one.append(node);
    const std::string printed = print_fields(one);
    add(std::string_view(printed).substr(1, printed.size() - 2));
  }
  // Marks a path that is in the set together with others below it.
  void close_value(size_t value, bool member) {
    if (!member || out_.size() == value + 2) return;
    out_.insert(value + 1, std::string(self) + ",");
  }

  std::string out_;
};

}  // namespace

std::string subtract(std::string_view printed, const FieldSet& gone) {
  Editor editor(printed.size() + 2);
  editor.subtract(printed, gone);
  return editor.take();
}

std::string unite(std::string_view printed, const FieldSet& more) {
  Editor editor(printed.size() + 256);
  editor.unite(printed, more);
  return editor.take();
}

}  // namespace shoal::apply
