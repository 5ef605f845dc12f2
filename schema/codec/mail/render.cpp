#include <bit>

#include "schema/codec/mail/mail.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::mail {
namespace {

class Printer {
 public:
  explicit Printer(size_t bytes_max) : bytes_max_(bytes_max) {}

  std::string finish() && {
    if (out_.size() > bytes_max_) out_.replace(bytes_max_, out_.npos, "...");
    return std::move(out_);
  }

  void print(const Type& type, const void* value) {
    if (out_.size() > bytes_max_) return;
    if (type.is_number()) return number(type, load_number(value, type.size));
    if (type.form == Form::text) return text(content_of(type, value));
    if (type.form <= Form::bytes)
      return note(std::to_string(content_of(type, value).size()) + " bytes");
    if (type.form == Form::list) return list(type, value);
    if (type.form == Form::structure) return structure(type, value);
    if (type.form == Form::embedded) return note(type.codec->describe(value));
    if (type.form == Form::handle) return note("handle");
    if (type.form == Form::reference) return reference(type.ref->path(value));
    if (type.form == Form::choice) {
      const Field& held = type.fields[type.elements.count(value)];
      out_ += '(';
      type.elements.read(value, [&](const void* at) { field(held, at); });
      out_ += ')';
    } else if (type.form == Form::nullable && type.elements.count(value) == 0) {
      out_ += "null";
    } else {
      type.elements.read(value, [&](const void* at) { print(*type.element, at); });
    }
  }

 private:
  static constexpr size_t text_bytes_max = 200, elements_max = 8;

  void number(const Type& type, uint64_t number) {
    if (type.form == Form::none) {
      out_ += "void";
    } else if (type.form == Form::boolean) {
      out_ += number ? "true" : "false";
    } else if (type.form == Form::real) {
      out_ += std::to_string(std::bit_cast<double>(number));
    } else if (type.form == Form::signed_number) {
      const int unused = 64 - type.bits;
      out_ += std::to_string(static_cast<int64_t>(number << unused) >> unused);
    } else if (number < type.enumerants.size()) {
      out_ += type.enumerants[number];
    } else {
      out_ += std::to_string(number);
    }
  }

  // Tenants choose some of these texts, so control characters must not reach a terminal.
  void escaped(std::string_view content) {
    for (const unsigned char c : content.substr(0, text_bytes_max)) {
      if (c < ' ' || c > '~') {
        out_ += {'\\', 'x', "0123456789abcdef"[c >> 4], "0123456789abcdef"[c & 15]};
        continue;
      }
      if (c == '"' || c == '\\') out_ += '\\';
      out_ += static_cast<char>(c);
    }
    if (content.size() > text_bytes_max) out_ += "...";
  }
  void text(std::string_view content) {
    out_ += '"';
    escaped(content);
    out_ += '"';
  }
  void note(std::string_view content) {
    out_ += '<';
    escaped(content);
    out_ += '>';
  }

  void reference(const std::optional<std::string>& path) {
    if (!path)
      out_ += "null";
    else
      note(path->empty() ? "actor that was never started" : "actor " + *path);
  }

  void list(const Type& type, const void* value) {
    size_t seen = 0;
    out_ += '[';
    type.elements.read(value, [&](const void* at) {
      if (++seen > elements_max) return;
      if (seen > 1) out_ += ", ";
      print(*type.element, at);
    });
    if (seen > elements_max) out_ += ", <" + std::to_string(seen - elements_max) + " more>";
    out_ += ']';
  }

  void structure(const Type& type, const void* value) {
    const bool boxed = type.fields.size() == 1 && type.fields[0].name.empty();
    if (boxed) return print(*type.fields[0].type, value);
    out_ += '(';
    for (const Field& each : type.fields) {
      if (&each != type.fields.data()) out_ += ", ";
      field(each, static_cast<const char*>(value) + each.member);
    }
    out_ += ')';
  }

  void field(const Field& field, const void* value) {
    out_.append(field.name).append(" = ");
    field.secret ? note("secret") : print(*field.type, value);
  }

  const size_t bytes_max_;
  std::string out_;
};

}  // namespace

std::string render(const Type& type, const void* value, size_t bytes_max) {
  Printer printer(bytes_max);
  printer.print(type, value);
  return std::move(printer).finish();
}

std::string_view member_name(const Type& type, const void* value) {
  SHOAL_CHECK(type.form == Form::choice, "only a union has a current member");
  return type.fields[type.elements.count(value)].name;
}

}  // namespace shoal::mail
