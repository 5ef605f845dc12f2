#include "tools/sdk/operators/runner/exec.hpp"

#include <fmt/format.h>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/streams/spdy.hpp"
#include "actors/net/http/websocket.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"

namespace shoal::operators {
namespace {

constexpr std::string_view exec_protocol = "v4.channel.k8s.io";

bool asks_for(const http::Request& request, std::string_view stream) {
  const std::string value = to_lower(request.query.find(stream));
  return value == "true" || value == "1";
}

std::string result_of(const scenario::ExecRule& rule) {
  if (rule.exit_code == 0) return R"({"metadata":{},"status":"Success"})";
  return fmt::format(R"({{"metadata":{{}},"status":"Failure","reason":"NonZeroExitCode",)"
                     R"("message":"command terminated with exit code {0}",)"
                     R"("details":{{"causes":[{{"reason":"ExitCode","message":"{0}"}}]}}}})",
                     rule.exit_code);
}

// Clients open their streams in a fixed order: error, stdin, stdout, stderr, resize. Each waits
// until its stream is accepted, so the result is sent after the last one. The client disconnects.
class SpdySession {
 public:
  SpdySession(const http::Request& request, const scenario::ExecRule& rule)
      : contents_{result_of(rule)} {
    if (asks_for(request, "stdin")) contents_.emplace_back();
    if (asks_for(request, "stdout")) contents_.push_back(rule.output);
    if (asks_for(request, "stderr") || asks_for(request, "tty")) contents_.emplace_back();
  }

  std::string answer(std::string_view input) {
    using streams::SpdyEncoder, streams::SpdyEvent;
    std::string out;
    const auto take = [&](const SpdyEvent& event) {
      if (event.type == SpdyEvent::Type::ping) SpdyEncoder::ping(event.bytes, out);
      if (event.type != SpdyEvent::Type::open) return;
      encoder_.accept(2 * opened_ + 1, out);
      ++opened_;
      for (uint32_t i = 0; opened_ == contents_.size() && i < opened_; ++i)
        SpdyEncoder::data(2 * i + 1, contents_[i], true, out);
    };
    if (valid_) valid_ = decoder_.push(input, take);
    return out;
  }

 private:
  std::vector<std::string> contents_;
  streams::SpdyDecoder decoder_;
  streams::SpdyEncoder encoder_;
  uint32_t opened_ = 0;
  bool valid_ = true;
};

void exec_over_spdy(const http::Request& request, const scenario::ExecRule& rule,
                    const std::shared_ptr<http::Exchange>& client) {
  client->on_input([session = std::make_shared<SpdySession>(request, rule),
                    weak = std::weak_ptr(client)](std::string_view input) {
    const std::string output = session->answer(input);
    if (const auto open = weak.lock(); open && !output.empty()) open->write(Bytes::copy(output));
  });
  client->on_close([client] {});  // keeps the exchange until the client disconnects
  client->start(101, {{"connection", "Upgrade"},
                      {"upgrade", "SPDY/3.1"},
                      {"x-stream-protocol-version", std::string(exec_protocol)}});
}

// The first byte of a message is its channel: 1 for the output, and 3 for the result.
void exec_over_websocket(const http::Request& request, const scenario::ExecRule& rule,
                         std::shared_ptr<http::Exchange> client) {
  std::string protocol(exec_protocol);
  for (const auto& offered : http::offered_subprotocols(request))
    if (offered == "v5.channel.k8s.io") protocol = offered;
  const auto socket = http::over_websocket(request, protocol, std::make_unique<http::Subprotocol>(),
                                           std::move(client));
  socket->start(101, {});
  if (asks_for(request, "stdout")) socket->write(Bytes::copy("\1" + rule.output));
  socket->write(Bytes::copy("\3" + result_of(rule)));
  socket->finish();
}

}  // namespace

void answer_with_error(http::Exchange& client, const Status& error) {
  client.respond({code_mapping(error.code()).http,
                  {{"content-type", "application/json"}},
                  Bytes::copy(api::status_json(error))});
}

void answer_exec(const http::Request& request, const json::Value& pod,
                 const std::vector<scenario::ExecRule>& rules,
                 std::shared_ptr<http::Exchange> client) {
  if (pod.is_null()) return answer_with_error(*client, {Code::not_found, "the pod does not exist"});
  if (json::text_at(json::at(pod, "status"), "phase") != "Running")
    return answer_with_error(*client, {Code::bad_request, "the pod is not running"});
  const std::string command = fmt::format("{}", fmt::join(request.query.find_all("command"), " "));
  const auto found = std::ranges::find_if(
      rules, [&](const auto& rule) { return command.find(rule.command) != std::string::npos; });
  const auto rule = found == rules.end() ? scenario::ExecRule() : *found;
  if (http::wants_websocket(request)) return exec_over_websocket(request, rule, std::move(client));
  if (http::wanted_upgrade(request) == "spdy/3.1") return exec_over_spdy(request, rule, client);
  answer_with_error(*client, {Code::bad_request, "exec needs an upgrade to SPDY or a WebSocket"});
}

}  // namespace shoal::operators
