#include <capnp/any.h>

#include "schema/codec/mail/mail.hpp"
#include "schema/codec/mail/segments.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::mail {
namespace {

// Throws kj::Exception for the errors that Cap'n Proto finds, and Status for all others.
class Decoder {
 public:
  Decoder(const Bytes& bytes, const Encoded& message)
      : bytes_(bytes),
        handles_(message.handles),
        actors_(message.actors.get()),
        memory_left_(memory_bytes_min + memory_factor * bytes.size()) {}

  void pointer(const Type& type, capnp::AnyPointer::Reader in, void* value,
               const Field* limit = nullptr) {
    if (type.is_struct()) return record(type, in.getAs<capnp::AnyStruct>(), value);
    if (type.form == Form::list) return list(type, in, value, limit);
    if (type.form == Form::nullable) {
      if (!in.isNull()) reserve(type.element->size);
      return write(type, value, in.isNull() ? 0 : 1,
                   [&](void* at) { pointer(*type.element, in, at, limit); });
    }
    const auto content =
        type.form == Form::text ? in.getAs<capnp::Text>().asBytes() : in.getAs<capnp::Data>();
    check_size(content.size(), limit);
    const auto* begin = reinterpret_cast<const char*>(content.begin());
    if (type.form != Form::bytes)
      static_cast<std::string*>(value)->assign(begin, content.size());
    else if (content.size() == 0)
      *static_cast<Bytes*>(value) = {};
    else
      *static_cast<Bytes*>(value) = bytes_.slice(begin - bytes_.data(), content.size());
  }

 private:
  // An element may be one word in the message and hundreds of bytes in memory.
  static constexpr size_t memory_bytes_min = 1u << 20, memory_factor = 32;

  // A struct in the message. Its sections may be shorter or longer than this program expects.
  struct Sections {
    kj::ArrayPtr<const kj::byte> data;
    capnp::List<capnp::AnyPointer>::Reader pointers;
    uint64_t number(uint32_t offset, unsigned bits) const {
      if (offset + bits > data.size() * 8) return 0;
      if (bits == 1) return data[offset / 8] >> offset % 8 & 1;
      return load_number(data.begin() + offset / 8, bits / 8);
    }
  };

  void record(const Type& type, capnp::AnyStruct::Reader reader, void* value) {
    const Sections in{reader.getDataSection(), reader.getPointerSection()};
    if (type.form == Form::structure) {
      for (const Field& each : type.fields)
        field(each, in, static_cast<char*>(value) + each.member);
      if (type.check) require(type.check(value));
    } else if (type.form == Form::choice) {
      const size_t index = type.fields.size() == 1 ? 0 : in.number(type.layout.discriminant, 16);
      if (index >= type.fields.size()) refuse("a union has a member that this version lacks");
      write(type, value, index, [&](void* at) { field(type.fields[index], in, at); });
    } else if (type.form == Form::embedded) {
      Segments copy(type.layout.data_words + type.layout.pointers + 1);
      copy.initRoot<capnp::AnyPointer>().setAs<capnp::AnyStruct>(reader);
      require(type.codec->decode(copy.finish(), value));
    } else if (type.form == Form::handle) {
      const uint64_t id = in.number(0, 64);
      if (id != 0 && (id > handles_.size() || !type.handle->get(handles_[id - 1], value)))
        refuse("a handle is not valid in this process");
    } else if (type.form == Form::reference) {
      if (in.pointers.size() != 0) reference(*type.ref, in.pointers[0].getAs<capnp::Text>(), value);
    } else {
      if (type.form == Form::nullable) reserve(type.element->size);
      write(type, value, 1, [&](void* at) { record(*type.element, reader, at); });
    }
  }

  void field(const Field& field, const Sections& in, void* value) {
    const Type& type = *field.type;
    if (type.form == Form::none) return;
    if (type.is_number()) return number(type, in.number(field.slot, type.bits), value);
    const bool exists = field.slot < in.pointers.size();
    pointer(type, exists ? in.pointers[field.slot] : capnp::AnyPointer::Reader(), value, &field);
  }

  // The error does not reveal whether the actor exists.
  void reference(const RefAccess& access, capnp::Text::Reader text, void* value) const {
    const std::string_view path(text.begin(), text.size());
    if (path.empty()) return;
    if (actors_)
      if (const auto found = actors_->find(path);
          found != actors_->end() && access.entry.get(found->second, value))
        return;
    throw Status(Code::forbidden, "a message names an actor that its sender may not reach");
  }

  static void number(const Type& type, uint64_t number, void* value) {
    if (type.form == Form::enumeration && number >= type.enumerants.size())
      refuse("an enum has a value that this version lacks");
    store_number(value, type.size, number);
  }

  void list(const Type& type, capnp::AnyPointer::Reader in, void* value, const Field* limit) {
    const Type& element = *type.element;
    auto any = in.getAs<capnp::AnyList>();
    const unsigned count = any.size();
    check_size(count, limit);
    reserve(size_t{count} * element.size);
    if (count != 0 && any.getElementSize() != element_size(element.stored()))
      refuse("a list has elements of another type");
    unsigned i = 0;
    if (element.is_number()) {
      const size_t size = element.bits / 8;
      const kj::byte* raw = any.getRawBytes().begin();
      write(type, value, count,
            [&](void* at) { number(element, load_number(raw + size * i++, size), at); });
    } else if (element.stored().is_struct()) {
      const auto all = any.as<capnp::List<capnp::AnyStruct>>();
      write(type, value, count, [&](void* at) { record(element, all[i++], at); });
    } else {
      const auto all = any.as<capnp::List<capnp::AnyPointer>>();
      write(type, value, count, [&](void* at) { pointer(element, all[i++], at); });
    }
  }

  static capnp::ElementSize element_size(const Type& type) {
    using Size = capnp::ElementSize;
    if (type.is_struct()) return Size::INLINE_COMPOSITE;
    if (!type.is_number()) return Size::POINTER;
    if (type.bits <= 16) return type.bits == 8 ? Size::BYTE : Size::TWO_BYTES;
    return type.bits == 32 ? Size::FOUR_BYTES : Size::EIGHT_BYTES;
  }

  static void write(const Type& type, void* value, size_t count, Visit<void> fill) {
    require(type.elements.write(value, count, fill));
  }
  static void check_size(size_t size, const Field* limit) {
    if (!limit || limit->max == 0 || size <= limit->max) return;
    throw Status(Code::too_large, "the field " + std::string(limit->name) + " of a message has " +
                                      std::to_string(size) + " elements; the limit is " +
                                      std::to_string(limit->max));
  }
  void reserve(size_t bytes) {
    if (bytes > memory_left_)
      throw Status(Code::too_large, "a message needs too much memory for its size");
    memory_left_ -= bytes;
  }
  static void require(Status status) {
    if (!status.ok()) throw status;
  }
  [[noreturn]] static void refuse(const char* why) {
    throw Status(Code::bad_request, std::string("malformed message: ") + why);
  }

  const Bytes& bytes_;
  const std::vector<std::any>& handles_;
  const Directory* actors_;
  size_t memory_left_;
};

}  // namespace

Status decode(const Type& type, const Encoded& message, void* value) {
  if (message.bytes.empty() || message.bytes.size() % sizeof(capnp::word) != 0)
    return {Code::bad_request, "malformed message: it is not a whole number of words"};
  const bool aligned = reinterpret_cast<uintptr_t>(message.bytes.data()) % sizeof(capnp::word) == 0;
  const Bytes copy = aligned ? Bytes() : Bytes::copy(message.bytes.view());
  const Bytes& bytes = aligned ? message.bytes : copy;
  const auto words = words_in(bytes);
  try {
    // Pointers that share their target could make a small message arbitrarily large.
    capnp::FlatArrayMessageReader reader(words, {words.size() * 2 + 64, nesting_max});
    Decoder(bytes, message).pointer(type, reader.getRoot<capnp::AnyPointer>(), value);
    return {};
  } catch (const Status& refused) {
    return refused;
  } catch (const kj::Exception& error) {
    return {Code::bad_request, std::string("malformed message: ") + error.getDescription().cStr()};
  }
}

}  // namespace shoal::mail
