// Observes the answer to one request for the audit log.

#include <algorithm>
#include <atomic>

#include "actors/api/audit/log/audit_log.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/net/http/forwarding_exchange.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::api {
namespace {

bool runs_for_long(const Attributes& wanted) {
  constexpr std::string_view streams[] = {"attach", "exec", "log", "portforward", "proxy"};
  return wanted.verb == "watch" || wanted.verb == "proxy" ||
         (wanted.group == "shoal.dev" && wanted.subresource == "session") ||
         std::ranges::find(streams, wanted.subresource) != std::end(streams);
}

class AuditedExchange final : public http::ForwardingExchange {
 public:
  struct Setup {
    std::shared_ptr<AuditLog> log;
    const Clock& clock;
    std::shared_ptr<const AuditedRequest> request;
    std::shared_ptr<const AuditTrail> trail;
    std::string failure;
  };
  AuditedExchange(Setup setup, std::shared_ptr<http::Exchange> under)
      : ForwardingExchange(std::move(under)),
        setup_(std::move(setup)),
        runs_for_long_(runs_for_long(setup_.request->wanted)) {
    if (setup_.failure.empty()) add({.stage = AuditStage::request_received});
  }
  ~AuditedExchange() override { end(status_ ? status_.load() : 500); }

  void respond(http::Response response) override {
    started(response.status);
    end(response.status, &response);
    ForwardingExchange::respond(std::move(response));
  }
  void start(int status, http::Headers headers) override {
    started(status);
    ForwardingExchange::start(status, std::move(headers));
  }
  void finish() override {
    end(status_);
    ForwardingExchange::finish();
  }
  void abort() override {
    end(status_);
    ForwardingExchange::abort();
  }

 private:
  void add(AuditEvent event) const {
    const AuditConfig& config = setup_.request->config;
    if (!config.wants(event.stage)) return;
    event.request = setup_.request;
    event.time = setup_.clock.wall();
    event.notes = setup_.trail->notes();
    event.message = setup_.failure;
    setup_.log->add(std::move(event));
  }

  // Kubernetes records refused credentials only when the answer starts.
  void started(int status) {
    status_ = status;
    if (runs_for_long_ || !setup_.failure.empty())
      add({.stage = AuditStage::response_started, .status = status});
  }

  // `answer` is null if the response was a stream, or if there was none.
  void end(int status, const http::Response* answer = nullptr) {
    if (ended_.exchange(true) || !setup_.failure.empty()) return;
    // At lower levels, the log needs the body only if it is a Status, as for errors and deletions.
    const bool needed = answer && (status >= 400 || setup_.request->wanted.verb == "delete" ||
                                   setup_.request->config.level == AuditLevel::request_response);
    add({.stage = AuditStage::response_complete,
         .status = status,
         .body = needed ? answer->whole_body() : Bytes(),
         .content_type = std::string(needed ? answer->headers.find("content-type") : "")});
  }

  const Setup setup_;
  const bool runs_for_long_;
  std::atomic<int> status_{0};
  std::atomic<bool> ended_{false};
};

// The client's addresses as proxies report them, then that of the connection. Clients can write any
// text into the header, but the log must contain only addresses.
std::vector<std::string> source_ips(const http::Request& request) {
  std::vector<std::string> ips;
  std::string_view rest = request.headers.find("x-forwarded-for");
  while (!rest.empty()) {
    const size_t end = std::min(rest.find(','), rest.size());
    std::string_view ip = rest.substr(0, end);
    ip.remove_prefix(std::min(ip.find_first_not_of(' '), ip.size()));
    ip = ip.substr(0, ip.find(' '));
    if (schema::check_ip(ip).empty()) ips.emplace_back(ip);
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  if (ips.empty() || ips.back() != request.remote_address) ips.push_back(request.remote_address);
  return ips;
}

}  // namespace

std::shared_ptr<http::Exchange> AuditLog::observe(Call& call, const http::Request& request,
                                                  Facts facts,
                                                  std::shared_ptr<http::Exchange> under) {
  Attributes wanted = attributes_of(call.method, call.target, call.query);
  AuditConfig config = setup_.policy.decide(call.caller, wanted);
  if (config.level == AuditLevel::none) return under;
  auto trail = std::make_shared<AuditTrail>();
  call.audit = trail;
  auto audited = std::make_shared<AuditedRequest>(AuditedRequest{
      .config = std::move(config),
      .id = std::move(facts.id),
      .uri = call.url,
      .user_agent = call.user_agent,
      .source_ips = source_ips(request),
      .caller = call.caller,
      .wanted = std::move(wanted),
      .received = setup_.clock->wall(),
      .body = call.body,
      .content_type = call.content_type,
  });
  return std::make_shared<AuditedExchange>(
      AuditedExchange::Setup{shared_from_this(), *setup_.clock, std::move(audited),
                             std::move(trail), std::move(facts.failure)},
      std::move(under));
}

}  // namespace shoal::api
