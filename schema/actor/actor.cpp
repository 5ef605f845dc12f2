#include "schema/actor/actor.hpp"

#include <cstdlib>

#include "schema/codec/mail/mail.hpp"

namespace shoal {

bool encodes_messages() {
  static const bool set = [] {
    const char* value = std::getenv(encode_messages_variable);
    return value && std::string_view(value) == "1";
  }();
  return set;
}

void detail::encode_and_decode(const mail::Type& type, const void* message, void* copy) {
  const Status decoded = mail::decode(type, mail::encode(type, message), copy);
  SHOAL_CHECK(decoded.ok(), (decoded.message() + ": " + mail::render(type, message)).c_str());
}

std::string detail::render(const mail::Type& type, const void* message) {
  return mail::render(type, message);
}

}  // namespace shoal
