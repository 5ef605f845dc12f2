#include "actors/api/external_tokens/token_webhook.hpp"

#include <algorithm>

#include "actors/api/writes/webhook/destination.hpp"
#include "actors/net/http/client/client.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::api {
namespace {

constexpr shoal::Duration review_timeout = std::chrono::seconds(30);
constexpr size_t review_bytes_max = 1u << 20;

std::string print_review(const std::string& token, const std::vector<std::string>& audiences) {
  json::Writer out;
  out.begin_object();
  out.plain_key("kind");
  out.text("TokenReview");
  out.plain_key("apiVersion");
  out.text("authentication.k8s.io/v1");
  out.plain_key("spec");
  out.begin_object();
  out.plain_key("token");
  out.text(token);
  out.plain_key("audiences");
  out.begin_array();
  for (const std::string& audience : audiences) out.text(audience);
  out.end_array();
  out.end_object();
  out.end_object();
  return out.take();
}

std::vector<std::string> list_of_texts(const json::Value* value) {
  std::vector<std::string> texts;
  if (value && value->is_array())
    for (const json::Value& element : value->elements())
      texts.emplace_back(element.text_or_empty());
  return texts;
}

// A webhook that knows nothing about audiences returns none.
bool is_for(const std::vector<std::string>& wanted, const std::vector<std::string>& confirmed) {
  return confirmed.empty() || std::ranges::any_of(confirmed, [&](const std::string& one) {
           return std::ranges::find(wanted, one) != wanted.end();
         });
}

Result<TokenAnswer> read_token_review(const std::string& text,
                                      const std::vector<std::string>& audiences) {
  SHOAL_ASSIGN(const json::Value review, json::parse(text));
  const json::Value* status = review.find("status");
  const json::Value* authenticated = status ? status->find("authenticated") : nullptr;
  TokenAnswer answer;
  if (status) answer.error = json::text_at(*status, "error");
  if (!authenticated || !(*authenticated == json::Value(true))) return answer;
  const json::Value* user = status->find("user");
  if (!user || json::text_at(*user, "username").empty())
    return Status(Code::invalid, "the review names no user");
  if (!is_for(audiences, list_of_texts(status->find("audiences")))) return answer;
  answer.caller = Caller{json::text_at(*user, "username"), json::text_at(*user, "uid"),
                         list_of_texts(user->find("groups"))};
  if (const json::Value* extra = user->find("extra"); extra && extra->is_object())
    for (const json::Member& member : extra->members())
      answer.caller->extra[member.key] = list_of_texts(&member.value);
  return answer;
}

}  // namespace

Result<std::unique_ptr<TokenWebhook>> TokenWebhook::create(Setup setup) {
  SHOAL_ASSIGN(const auto to, webhook::destination_of_url(setup.server.url));
  http::ClientOptions options;
  options.host = to.host;
  options.port = to.port;
  options.loop = setup.loop;
  options.server_name =
      setup.server.server_name.empty() ? to.server_name : setup.server.server_name;
  options.ca_pem = setup.server.ca_pem;
  options.insecure = setup.server.insecure;
  options.certificate = setup.server.certificate;
  options.bearer_token = setup.server.bearer_token;
  return std::unique_ptr<TokenWebhook>(new TokenWebhook(
      std::move(setup), to.path, to.authority, std::make_unique<http::Client>(std::move(options))));
}

TokenWebhook::TokenWebhook(Setup setup, std::string path, std::string authority,
                           std::unique_ptr<http::Client> client)
    : setup_(std::move(setup)),
      path_(std::move(path)),
      authority_(std::move(authority)),
      client_(std::move(client)) {}

TokenWebhook::~TokenWebhook() {
  close();
}

void TokenWebhook::close() {
  std::unique_ptr<http::Client> client;  // ends after the lock, because its callbacks take it
  Lock lock(mutex_);
  client.swap(client_);
}

const TokenAnswer* TokenWebhook::find(const std::string& hash) const {
  const auto found = known_.find(hash);
  if (found == known_.end() || setup_.clock->mono() >= found->second.until) return nullptr;
  return &found->second.answer;
}

void TokenWebhook::check(const std::string& token, const std::string& client,
                         ExternalTokens::Done done) {
  const std::string hash = sha256_hex(token);
  TokenAnswer now{.error = too_many_tokens};
  {
    Lock lock(mutex_);
    const TokenAnswer* known = find(hash);
    if (known) now = *known;
    if (!known && client_) {
      if (under_way_.size() >= reviews_under_way_max) make_room();
      http::ClientRequest request;
      request.method = "POST";
      request.target = path_;
      request.headers = {{"host", authority_},
                         {"content-type", "application/json"},
                         {"accept", "application/json, */*"}};
      request.body = Bytes::copy(print_review(token, setup_.audiences));
      request.timeout = review_timeout;
      request.response_max = review_bytes_max;
      request.repeatable = true;
      const uint64_t number = ++last_review_;
      Review& review = under_way_[number];
      // A token that was valid before does not count for an address that it may share with others.
      const auto earlier = known_.find(hash);
      review.client = earlier != known_.end() && earlier->second.answer.caller ? hash : client;
      review.call = client_->send(std::move(request), [=, this](Result<http::Response> response) {
        const bool good = response.ok() && response->status / 100 == 2;
        done(finish(number, hash,
                    good ? Result<std::string>(std::string(response->body.view()))
                    : response.ok()
                        ? Status(Code::unavailable, "status " + std::to_string(response->status))
                        : response.status()));
      });
      return;
    }
  }
  done(std::move(now));
}

void TokenWebhook::make_room() {
  std::map<std::string_view, size_t> counts;
  size_t most = 0;
  for (const auto& [number, review] : under_way_) most = std::max(most, ++counts[review.client]);
  const auto oldest = std::ranges::find_if(
      under_way_, [&](const auto& each) { return counts.at(each.second.client) == most; });
  oldest->second.call->cancel();
  under_way_.erase(oldest);
}

TokenAnswer TokenWebhook::finish(uint64_t number, const std::string& hash,
                                 const Result<std::string>& review) {
  auto answer = review.ok() ? read_token_review(*review, setup_.audiences) : review.status();
  const MonoTime now = setup_.clock->mono();
  bool report = false;
  {
    Lock lock(mutex_);
    const bool was_cancelled = under_way_.erase(number) == 0;
    if (was_cancelled && !answer.ok()) return {.error = too_many_tokens};
    report = !answer.ok() && reports_.once_per(now, review_report_interval);
    // An error may be gone at the next request.
    if (answer.ok() && (answer->caller || answer->error.empty())) {
      known_.erase(hash);
      if (known_.size() >= reviews_kept_max)
        std::erase_if(known_, [](const auto& one) { return !one.second.answer.caller; });
      // Only a valid token displaces another one.
      if (known_.size() >= reviews_kept_max && answer->caller)
        known_.erase(
            std::ranges::min_element(known_, {}, [](const auto& one) { return one.second.until; }));
      if (known_.size() < reviews_kept_max) known_[hash] = {*answer, now + setup_.kept_for};
    }
  }
  if (answer.ok()) return std::move(*answer);
  if (report && setup_.on_failed) setup_.on_failed(answer.status().message());
  return {};
}

}  // namespace shoal::api
