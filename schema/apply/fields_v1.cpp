// Reads and writes the JSON form of a FieldSet.

#include <algorithm>

#include "schema/apply/field_set.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::apply {
namespace {

using Node = FieldSet::Node;

void print_nodes(const FieldSet& fields, bool with_self, json::Writer& out) {
  out.begin_object();
  if (with_self) {
    out.plain_key(".");
    out.raw("{}");
  }
  for (const Node& node : fields.nodes()) {
    out.key(node.element);
    if (node.below.empty())
      out.raw("{}");
    else
      print_nodes(node.below, node.member, out);
  }
  out.end_object();
}

Status not_fields(std::string_view what) {
  return {Code::bad_request, "invalid FieldsV1: " + std::string(what)};
}

// Sorts the members of a key and removes white space, so that equal elements have equal text.
Result<std::string> canonical(std::string element) {
  if (element.size() < 2 || element[1] != ':') return not_fields("missing colon: " + element);
  if (element[0] == 'f') return element;
  if (element[0] != 'k' && element[0] != 'v' && element[0] != 'i')
    return not_fields("unknown path element type: " + element);
  auto content = json::parse(std::string_view(element).substr(2));
  if (!content) return not_fields(content.status().message());
  if (element[0] == 'k') {
    if (!content->is_object()) return not_fields("a key is not an object: " + element);
    std::ranges::sort(content->members(), {}, &json::Member::key);
  }
  if (element[0] == 'i' && !content->is_integer())
    return not_fields("an index is not a number: " + element);
  return element.substr(0, 2) + json::print(*content);
}

class Reader {
 public:
  explicit Reader(std::string_view text) : text_(text) {}

  Result<FieldSet> read() {
    FieldSet fields;
    bool self = false;
    if (!object(fields, self)) return error_;
    if (at_ != text_.size()) return not_fields("text after the end");
    return fields;
  }

 private:
  bool accept(char c) {
    if (at_ >= text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }
  bool fail(Status status) {
    if (error_.ok()) error_ = std::move(status);
    return false;
  }

  // `self` is set if the object contains the member ".".
  bool object(FieldSet& fields, bool& self) {
    if (!accept('{')) return fail(not_fields("expected an object"));
    if (accept('}')) return true;
    std::vector<Node> nodes;
    do {
      Node node;
      if (!element(node.element)) return false;
      if (!accept(':')) return fail(not_fields("expected a colon"));
      if (!object(node.below, node.member)) return false;
      if (node.element == ".") {
        self = true;
        continue;
      }
      if (node.below.empty()) node.member = true;
      nodes.push_back(std::move(node));
    } while (accept(','));
    if (!accept('}')) return fail(not_fields("expected the end of an object"));
    fields = set_of(std::move(nodes));
    return true;
  }

  bool element(std::string& out) {
    const size_t start = at_;
    if (!accept('"')) return fail(not_fields("expected a name"));
    bool rare = false;  // an escape sequence other than those of quotes and backslashes
    while (at_ < text_.size() && text_[at_] != '"') {
      const size_t plain = std::min(text_.find_first_of("\\\"", at_), text_.size());
      out.append(text_, at_, plain - at_);
      at_ = plain;
      if (!accept('\\') || at_ == text_.size()) continue;
      rare = rare || (text_[at_] != '"' && text_[at_] != '\\');
      out += text_[at_++];
    }
    if (!accept('"')) return fail(not_fields("a name does not end"));
    if (rare) {
      auto plain = json::parse(text_.substr(start, at_ - start));
      if (!plain) return fail(plain.status());
      out = plain->text();
    }
    if (out == "." || out.starts_with("f:")) return true;
    auto checked = canonical(std::move(out));
    if (!checked) return fail(checked.status());
    out = std::move(*checked);
    return true;
  }

  std::string_view text_;
  size_t at_ = 0;
  Status error_;
};

}  // namespace

std::string print_fields(const FieldSet& fields) {
  json::Writer out;
  print_nodes(fields, false, out);
  return out.take();
}

Result<FieldSet> parse_fields(std::string_view json) {
  return Reader(json).read();
}

}  // namespace shoal::apply
