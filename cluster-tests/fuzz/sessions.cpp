// The bytes that the program of an external controller sends to shoald.

#include "actors/controllers/external/session_reader.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::fuzz {
namespace {

std::string framed_from_program(const external::FromProgram& message) {
  return std::string(mail::encode(message).bytes.view());
}

struct SessionInput {
  Texts messages;  // encoded again
  std::string refusal;
  bool operator==(const SessionInput&) const = default;
};

SessionInput read_session_pieces(const std::vector<std::string_view>& pieces) {
  external::SessionReader reader;
  SessionInput input;
  for (const std::string_view piece : pieces) {
    reader.feed(piece);
    auto next = reader.next();
    for (; std::holds_alternative<external::FromProgram>(next); next = reader.next()) {
      const auto& message = std::get<external::FromProgram>(next);
      require(std::holds_alternative<external::Hello>(message) == input.messages.empty(),
              "a hello is the first message, and only the first");
      input.messages.push_back(framed_from_program(message));
    }
    if (const auto* goodbye = std::get_if<external::Goodbye>(&next)) {
      require(reader.buffered() == 0, "a refused session keeps no bytes");
      input.refusal = goodbye->reason;
    }
  }
  require(external::printable(reader.replica(), 1024) == reader.replica(),
          "the name of the replica is printable");
  return input;
}

bool read_session(std::string_view bytes) {
  const SessionInput whole = read_session_pieces({bytes});
  require(whole == read_session_pieces(pieces_of(bytes)),
          "the messages do not depend on how the bytes are split");
  return whole.refusal.empty() && !whole.messages.empty();
}

Texts session_seeds() {
  using namespace external;
  const Kind site{"example.com/v1", "Website"};
  const std::string hello = framed_from_program(
      Hello{protocol_version, "a", "sdk", {"website", site, "{}", {site}, {}, {}, {"backup"}}});
  const Plan plan{{Unit{{Operation{Verb::apply, "{}"}}, "why"}}};
  const FromProgram messages[] = {
      uint64_t{1},
      Read{1, site, "default", "web", "a=b"},
      Decision{1, Desired{{"{}"}, "{}", true}, 5, {{true, "Failed", "no"}}, {{"a", "backup", "1"}}},
      Decision{2, plan, 0, {}, {}},
      Decision{3, std::string("failed"), 0, {}, {}},
      ActorReport{1, 1, "{}"},
      ActorMessage{1, "default/web/a", "{}"},
      ActorEnded{1, "failed"}};
  Texts seeds;
  for (const FromProgram& message : messages) seeds.push_back(hello + framed_from_program(message));
  return seeds;
}

}  // namespace

Parsers session_parsers() {
  return {{"session/stream", read_session, session_seeds}};
}

}  // namespace shoal::fuzz
