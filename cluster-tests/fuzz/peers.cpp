// The messages that other nodes, joining machines and the shoal command send.

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/cluster/feed/feed.capnp.hpp"
#include "actors/cluster/rules/join.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/net/link/frame_codec.hpp"
#include "actors/net/link/hello.hpp"
#include "actors/net/link/wire.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "node/base/writer/writes.capnp.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/random.hpp"
#include "schema/codec/mail/type.hpp"

namespace shoal::fuzz {
namespace {

// Sets all parts of a value to small random ones.
void fill_mail(const mail::Type& type, void* value, Random& random) {
  using mail::Form;
  if (type.form == Form::none) return;
  if (type.form == Form::enumeration)
    return mail::store_number(value, type.size, random.below(type.enumerants.size()));
  if (type.is_number())
    return mail::store_number(value, type.size, type.form == Form::boolean ? random.below(2) : 1);
  if (type.form == Form::bytes) return void(*static_cast<Bytes*>(value) = Bytes::copy("bytes"));
  if (type.form == Form::text) return void(*static_cast<std::string*>(value) = "n1");
  if (type.form == Form::data)
    return void(*static_cast<std::string*>(value) = std::string(cluster::pin_bytes, 'k'));
  if (type.form == Form::structure) {
    for (const mail::Field& field : type.fields)
      fill_mail(*field.type, static_cast<char*>(value) + field.member, random);
    return;
  }
  if (!type.elements.write) return;  // such as a reply
  const bool chooses = type.form == Form::choice;
  const size_t count = chooses ? random.below(type.fields.size()) : 1;
  const mail::Type& element = chooses ? *type.fields[count].type : *type.element;
  (void)type.elements.write(value, count, [&](void* at) { fill_mail(element, at, random); });
}

template <class Value, size_t count = 4>
Texts mail_seeds() {
  Texts seeds;
  for (Random random(1); seeds.size() < count;) {
    Value value{};
    fill_mail(mail::Described<Value>::type, &value, random);
    seeds.emplace_back(mail::encode(value).bytes.view());
  }
  return seeds;
}

// The message may refer to one reply, as every request from another process does.
template <class Value>
bool read_mail(std::string_view bytes) {
  const Reply<Bytes> reply([](const Result<Bytes>&) {});
  const auto value = mail::decode<Value>(detail::from_remote({Bytes::copy(bytes), reply}));
  if (!value.ok()) return false;
  mail::render(*value);
  const mail::Encoded encoded = mail::encode(*value);
  const auto again = mail::decode<Value>(encoded);
  require(again.ok() && mail::encode(*again).bytes == encoded.bytes,
          "a message can be encoded and decoded again");
  return true;
}

// For the messages that have functions of their own.
template <auto decode>
bool read_encoded(std::string_view bytes) {
  const auto value = decode(Bytes::copy(bytes));
  if (!value.ok()) return false;
  const auto again = decode(encode(*value));
  require(again.ok() && encode(*again) == encode(*value),
          "a message can be encoded and decoded again");
  return true;
}

std::string frame_bytes(const Frame& frame) {
  return link::encode_frame_header(frame) + std::string(frame.payload.view());
}

bool read_link_frame(std::string_view bytes) {
  const auto frame = link::decode_frame(Bytes::copy(bytes));
  if (!frame.ok()) return false;
  require(frame->sender.size() <= frame_path_max && frame->target.size() <= frame_path_max,
          "the paths of a frame are within their limit");
  require(!link::failure_in(*frame).ok(), "a failure is never read as a success");
  const auto again = link::decode_frame(Bytes::copy(frame_bytes(*frame)));
  require(again.ok() && frame_bytes(*again) == frame_bytes(*frame),
          "a frame can be encoded and decoded again");
  return true;
}

Texts link_frame_seeds() {
  const Frame request{.kind = FrameKind::request,
                      .correlation = 8,
                      .sender = "n1/raft",
                      .target = "n2/raft",
                      .payload = Bytes::copy("payload")};
  return {frame_bytes(request),
          frame_bytes(link::response_to(request, Status(Code::conflict, "why")))};
}

// Receives the pieces as a connection does. Returns the messages before the first error, encoded
// again.
std::string receive_wire_messages(const std::vector<std::string_view>& pieces) {
  constexpr size_t body_bytes_max = 300;
  std::string received, messages;
  for (const std::string_view piece : pieces) {
    received.append(piece);
    for (;;) {
      const auto next = link::first_wire_message(received, body_bytes_max);
      if (!next.ok()) return messages;
      if (!*next) break;
      const link::WireMessage& message = **next;
      require(message.body.size() <= body_bytes_max, "a message is within its limit");
      link::append_wire_message(messages, message.type, {}, message.body);
      received.erase(0, link::wire_header_bytes + message.body.size());
    }
    require(received.size() < link::wire_header_bytes + body_bytes_max,
            "a connection keeps less than one message");
  }
  return messages;
}

bool read_wire_messages(std::string_view bytes) {
  const std::string messages = receive_wire_messages({bytes});
  require(bytes.starts_with(messages), "messages can be parsed and encoded again");
  require(receive_wire_messages(pieces_of(bytes)) == messages,
          "messages do not depend on how the bytes were split");
  return !messages.empty();
}

Texts wire_seeds() {
  std::string bytes;
  link::append_wire_message(bytes, link::Wire::hello, "head", "rest");
  link::append_wire_message(bytes, link::Wire::heartbeat, {}, {});
  link::append_wire_message(bytes, link::Wire::part, {}, std::string(300, 'a'));
  return {bytes};
}

bool read_hello(std::string_view bytes) {
  const auto hello = link::decode_hello(bytes);
  if (!hello.ok()) return false;
  require(hello->name.size() <= link::name_max && hello->cluster.size() <= link::name_max,
          "the names of a hello are within their limit");
  link::judge(*hello, "c1", "n1");
  const auto again = link::decode_hello(link::encode(*hello));
  require(again.ok() && link::encode(*again) == link::encode(*hello),
          "a hello can be encoded and decoded again");
  return true;
}

Texts hello_seeds() {
  Texts seeds;
  for (const auto purpose : {link::Purpose::control, link::Purpose::join})
    seeds.push_back(link::encode(
        link::Hello{link::protocol_version, "c1", "n1", purpose, Bytes::copy("token")}));
  return seeds;
}

bool read_hello_answer(std::string_view bytes) {
  const auto answer = link::decode_answer(bytes);
  if (!answer.ok()) return false;
  const auto again = link::decode_answer(link::encode(*answer));
  require(again.ok() && link::encode(*again) == link::encode(*answer),
          "an answer can be encoded and decoded again");
  return true;
}

Texts hello_answer_seeds() {
  return {link::encode(link::Answer(link::Welcome{})),
          link::encode(link::Answer(link::Refusal{link::RefusalReason::key, "wrong key"})),
          link::encode(link::Answer(link::Joined{Bytes::copy("secrets")}))};
}

bool read_join_token(std::string_view text) {
  const auto token = cluster::parse_token(text);
  if (!token.ok()) return false;
  const auto again = cluster::parse_token(cluster::print_token(*token));
  require(again.ok() && *again == *token, "a join token can be printed and parsed again");
  return true;
}

Texts join_token_seeds() {
  return {cluster::print_token({"c1", "abcdef", std::string(32, 'a'), std::string(64, 'b')})};
}

}  // namespace

Parsers peer_parsers() {
  using namespace cluster;
  return {{"peers/wire", read_wire_messages, wire_seeds},
          {"peers/frame", read_link_frame, link_frame_seeds},
          {"peers/hello", read_hello, hello_seeds},
          {"peers/hello-answer", read_hello_answer, hello_answer_seeds},
          {"peers/message", read_mail<PeerMail>, mail_seeds<PeerMail, 100>},
          {"peers/feed-request", read_mail<feed::UpstreamMail>, mail_seeds<feed::UpstreamMail>},
          {"peers/feed-part", read_mail<feed::Part>, mail_seeds<feed::Part>},
          {"peers/writes", read_mail<node::WritesMail>, mail_seeds<node::WritesMail>},
          {"peers/admin", read_mail<AdminMail>, mail_seeds<AdminMail, 50>},
          {"peers/join-request", read_encoded<decode_join_request>, mail_seeds<JoinRequest>},
          {"peers/join-answer", read_encoded<decode_join_answer>, mail_seeds<JoinAnswer>},
          {"peers/introduction", read_encoded<decode_introduction>, mail_seeds<Introduction>},
          {"peers/join-token", read_join_token, join_token_seeds}};
}

}  // namespace shoal::fuzz
