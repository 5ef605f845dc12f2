#include "actors/api/server/answer.hpp"

#include <algorithm>

#include "actors/api/rest/print.hpp"
#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/codec/yaml/yaml.hpp"

namespace shoal::api {
namespace {

// Like Kubernetes, shortens warnings that are too long together. HTTP/2 does not send a response at
// all if its headers are too long.
constexpr size_t warnings_max_bytes = 4096, short_warning_bytes = 256;

void shorten(std::vector<std::string>& warnings) {
  size_t total = 0;
  for (const auto& warning : warnings) total += warning.size();
  if (total <= warnings_max_bytes) return;
  size_t kept = 0;
  for (total = 0; kept < warnings.size() && total < warnings_max_bytes; ++kept) {
    std::string& warning = warnings[kept];
    size_t end = std::min(warning.size(), short_warning_bytes);
    while (end > 0 && end < warning.size() && (warning[end] & 0xC0) == 0x80) --end;
    warning.resize(end);
    total += end;
  }
  warnings.resize(kept);
}

void add_warnings(std::vector<std::string> warnings, http::Headers& headers) {
  shorten(warnings);
  for (auto& warning : warnings) {
    std::string quoted;
    for (char c : warning) {
      if (c == '"' || c == '\\') quoted += '\\';
      quoted += c;
    }
    headers.add("warning", "299 - \"" + quoted + "\"");
  }
}

class WarningExchange final : public http::ForwardingExchange {
 public:
  WarningExchange(std::vector<std::string> warnings, std::shared_ptr<http::Exchange> under)
      : ForwardingExchange(std::move(under)), warnings_(std::move(warnings)) {}
  void start(int status, http::Headers headers) override {
    add_warnings(warnings_, headers);
    ForwardingExchange::start(status, std::move(headers));
  }

 private:
  const std::vector<std::string> warnings_;
};

// Answers are printed as JSON. Large ones are not converted, because a tree needs many times the
// memory of its text. JSON is valid YAML too.
void convert_to_yaml(Answer& answer) {
  constexpr size_t converted_max_bytes = 1 << 20;
  size_t size = answer.body.size();
  for (const Bytes& part : answer.rest) size += part.size();
  if (size > converted_max_bytes) return;
  for (const Bytes& part : answer.rest) answer.body += part.view();
  answer.rest.clear();
  if (const auto tree = json::parse(answer.body)) answer.body = yaml::print(*tree);
}

}  // namespace

std::shared_ptr<http::Exchange> with_warnings(std::vector<std::string> warnings,
                                              std::shared_ptr<http::Exchange> under) {
  if (warnings.empty()) return under;
  return std::make_shared<WarningExchange>(std::move(warnings), std::move(under));
}

Reply<Answer> reply_to(std::shared_ptr<http::Exchange> exchange) {
  return Reply<Answer>([exchange = std::move(exchange)](Result<Answer> answer) {
    respond(*exchange, answer.ok() ? std::move(*answer) : status_answer(answer.status(), {}));
  });
}

void respond(http::Exchange& exchange, Answer answer) {
  if (answer.content_type == "application/yaml") convert_to_yaml(answer);
  if (answer.content_type == content_type({Media::protobuf}, false) && answer.body.starts_with('{'))
    answer.body = status_message(answer.body);
  http::Response response;
  response.status = answer.status;
  if (!answer.content_type.empty())
    response.headers.add("content-type", std::move(answer.content_type));
  response.headers.add("cache-control", std::move(answer.cache_control));
  add_warnings(std::move(answer.warnings), response.headers);
  for (auto& [name, value] : answer.headers) response.headers.add(name, value);
  response.body = Bytes::copy(answer.body);
  response.rest = std::move(answer.rest);
  exchange.respond(std::move(response));
}

}  // namespace shoal::api
