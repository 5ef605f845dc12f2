#pragma once
// The messages at the start of a connection (schema/messages/link.capnp). Pure. Decoding
// accepts any input and returns an error if it is malformed.

#include <string>
#include <variant>

#include "schema/base/bytes.hpp"
#include "schema/base/link.hpp"
#include "schema/base/result.hpp"

namespace shoal::link {

constexpr uint16_t protocol_version = 1;
constexpr size_t name_max = 253;  // bytes of a node's or cluster's name

enum class Purpose : uint8_t { control, bulk, join, client };

struct Hello {
  uint16_t protocol = protocol_version;
  std::string cluster;
  NodeName name;
  Purpose purpose = Purpose::control;
  Bytes token;  // join only
};

enum class RefusalReason : uint8_t { version, cluster, key, busy, token, malformed, ended };

struct Welcome {};
struct Refusal {
  RefusalReason reason = RefusalReason::malformed;
  std::string text;
};
using Joined = Bytes;  // the encoded JoinAnswer
using Answer = std::variant<Welcome, Refusal, Joined>;

std::string encode(const Hello& hello);
std::string encode(const Answer& answer);
Result<Hello> decode_hello(std::string_view bytes);
Result<Answer> decode_answer(std::string_view bytes);

// Returns a refusal if this Hello cannot be accepted. `owner` is the node whose key the connection
// has proved; empty if the key is unknown.
std::optional<Refusal> judge(const Hello& hello, const std::string& cluster, const NodeName& owner);

}  // namespace shoal::link
