#include "actors/net/link/hello.hpp"

#include "actors/net/link/link.capnp.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::link {

std::string encode(const Hello& hello) {
  return std::string(mail::encode(hello).bytes.view());
}

std::string encode(const Answer& answer) {
  return std::string(mail::encode(answer).bytes.view());
}

Result<Hello> decode_hello(std::string_view bytes) {
  return mail::decode<Hello>(Bytes::copy(bytes));
}

Result<Answer> decode_answer(std::string_view bytes) {
  return mail::decode<Answer>(Bytes::copy(bytes));
}

std::optional<Refusal> judge(const Hello& hello, const std::string& cluster,
                             const NodeName& owner) {
  if (hello.protocol != protocol_version) {
    return Refusal{RefusalReason::version, "this node speaks link protocol " +
                                               std::to_string(protocol_version) + ", not " +
                                               std::to_string(hello.protocol)};
  }
  if (hello.purpose == Purpose::join) return std::nullopt;  // its token is checked elsewhere
  if (hello.cluster != cluster) {
    return Refusal{RefusalReason::cluster, "this node belongs to cluster " + cluster};
  }
  if (owner.empty() || owner != hello.name) {
    return Refusal{RefusalReason::key, "this key is not pinned to " + hello.name};
  }
  return std::nullopt;
}

}  // namespace shoal::link
