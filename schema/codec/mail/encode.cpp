#include <capnp/any.h>

#include <bit>

#include "schema/codec/mail/mail.hpp"
#include "schema/codec/mail/segments.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::mail {
namespace {

static_assert(std::endian::native == std::endian::little, "numbers are copied as they are");

const void* member_of(const void* value, const Field& field) {
  return static_cast<const char*>(value) + field.member;
}

// The words that a value occupies behind its pointer. The result is exact, except that it leaves
// out the content of converted and embedded values.
size_t words_of(const Type& type, const void* value) {
  if (type.is_number()) return 0;
  if (type.form <= Form::bytes) return content_of(type, value).size() / 8 + 1;
  const Layout layout = type.form == Form::nullable ? Layout() : type.stored().layout;
  size_t words = layout.data_words + layout.pointers;
  const auto add_elements = [&](const Type& element) {
    type.elements.read(value, [&](const void* at) { words += words_of(element, at); });
  };
  if (type.form == Form::structure) {
    for (const Field& field : type.fields)
      if (!field.type->is_number()) words += words_of(*field.type, member_of(value, field));
  } else if (type.form == Form::choice) {
    add_elements(*type.fields[type.elements.count(value)].type);
  } else if (type.form == Form::nullable) {
    add_elements(*type.element);
  } else if (type.form == Form::list) {
    words += 1 + (type.element->stored().is_struct() ? 0 : type.elements.count(value));
    add_elements(*type.element);
  }
  return words;
}

class Encoder {
 public:
  explicit Encoder(Encoded& encoded) : encoded_(encoded) {}

  void pointer(const Type& type, const void* value, capnp::AnyPointer::Builder out) {
    if (type.form == Form::nullable)
      return type.elements.read(value, [&](const void* at) { pointer(*type.element, at, out); });
    if (type.form == Form::list) return list(type, value, out);
    if (type.is_struct()) {
      const Layout layout = type.stored().layout;
      return record(type, value, out.initAsAnyStruct(layout.data_words, layout.pointers));
    }
    const std::string_view content = content_of(type, value);
    const auto size = static_cast<unsigned>(content.size());
    void* begin = type.form == Form::text
                      ? static_cast<void*>(out.initAs<capnp::Text>(size).begin())
                      : out.initAs<capnp::Data>(size).begin();
    if (size != 0) std::memcpy(begin, content.data(), size);
  }

 private:
  void record(const Type& type, const void* value, capnp::AnyStruct::Builder out) {
    kj::byte* data = out.getDataSection().begin();
    if (type.form == Form::structure) {
      for (const Field& each : type.fields) field(each, member_of(value, each), data, out);
    } else if (type.form == Form::choice) {
      const size_t index = type.elements.count(value);
      if (index != 0) store_number(data + type.layout.discriminant / 8, 2, index);
      type.elements.read(value, [&](const void* at) { field(type.fields[index], at, data, out); });
    } else if (type.form == Form::embedded) {
      embed(type.codec->encode(value), out);
    } else if (type.form == Form::handle) {
      std::any held = type.handle->put(value);
      if (!held.has_value()) return;
      encoded_.handles.push_back(std::move(held));
      store_number(data, 8, encoded_.handles.size());
    } else if (type.form == Form::reference) {
      if (auto path = type.ref->path(value))
        out.getPointerSection()[0].setAs<capnp::Text>(enter(*type.ref, value, *path).c_str());
    } else {
      type.elements.read(value, [&](const void* at) { record(*type.element, at, out); });
    }
  }

  void field(const Field& field, const void* value, kj::byte* data,
             capnp::AnyStruct::Builder& out) {
    const Type& type = *field.type;
    if (type.form == Form::none) return;
    if (type.form == Form::boolean) {
      data[field.slot / 8] |= static_cast<kj::byte>(load_number(value, 1) << field.slot % 8);
    } else if (type.is_number()) {
      store_number(data + field.slot / 8, type.bits / 8, load_number(value, type.size));
    } else if (!is_empty(type, value)) {
      pointer(type, value, out.getPointerSection()[field.slot]);
    }
  }

  // Adds a Ref to the message's directory, and returns its key. An actor that was never started has
  // no path, and the path of one that has ended may now belong to another actor. The keys of such
  // actors get a suffix, so they are valid only in this directory.
  const std::string& enter(const RefAccess& access, const void* ref, const std::string& path) {
    if (!actors_) {
      actors_ = std::make_shared<Directory>();
      encoded_.actors = actors_;
    }
    const auto taken = actors_->find(path);
    const bool unique =
        !path.empty() && (taken == actors_->end() || access.same(taken->second, ref));
    const std::string key = unique ? path : path + "#" + std::to_string(actors_->size());
    return actors_->emplace(key, access.entry.put(ref)).first->first;
  }

  static bool is_empty(const Type& type, const void* value) {
    if (type.form <= Form::bytes) return content_of(type, value).empty();
    return type.form <= Form::nullable && type.elements.count(value) == 0;
  }

  void list(const Type& type, const void* value, capnp::AnyPointer::Builder out) {
    const Type& element = *type.element;
    const auto count = static_cast<unsigned>(type.elements.count(value));
    unsigned i = 0;
    if (element.is_number()) {
      if (element.bits == 8) return numbers<uint8_t>(type, value, count, out);
      if (element.bits == 16) return numbers<uint16_t>(type, value, count, out);
      if (element.bits == 32) return numbers<uint32_t>(type, value, count, out);
      return numbers<uint64_t>(type, value, count, out);
    }
    if (const Type& stored = element.stored(); stored.is_struct()) {
      auto all = out.initAsListOfAnyStruct(stored.layout.data_words, stored.layout.pointers, count);
      return type.elements.read(value, [&](const void* at) { record(element, at, all[i++]); });
    }
    auto all =
        out.initAsAnyList(capnp::ElementSize::POINTER, count).as<capnp::List<capnp::AnyPointer>>();
    type.elements.read(value, [&](const void* at) { pointer(element, at, all[i++]); });
  }

  template <class N>
  static void numbers(const Type& type, const void* value, unsigned count,
                      capnp::AnyPointer::Builder out) {
    auto all = out.initAs<capnp::List<N>>(count);
    unsigned i = 0;
    type.elements.read(value, [&](const void* at) {
      all.set(i++, static_cast<N>(load_number(at, type.element->size)));
    });
  }

  static void embed(const Bytes& message, capnp::AnyStruct::Builder out) {
    capnp::FlatArrayMessageReader reader(words_in(message), {kj::maxValue, nesting_max});
    auto in = reader.getRoot<capnp::AnyPointer>().getAs<capnp::AnyStruct>();
    const auto data = in.getDataSection();
    SHOAL_CHECK(data.size() == out.getDataSection().size() &&
                    in.getPointerSection().size() == out.getPointerSection().size(),
                "a codec has written another struct than its schema declares");
    std::copy(data.begin(), data.end(), out.getDataSection().begin());
    for (unsigned i = 0; i < in.getPointerSection().size(); ++i)
      out.getPointerSection()[i].set(in.getPointerSection()[i]);
  }

  Encoded& encoded_;
  std::shared_ptr<Directory> actors_;
};

}  // namespace

Encoded encode(const Type& type, const void* value) {
  Encoded encoded;
  Segments message(words_of(type, value) + 1);
  Encoder(encoded).pointer(type, value, message.initRoot<capnp::AnyPointer>());
  encoded.bytes = message.finish();
  return encoded;
}

}  // namespace shoal::mail
