#include "node/network/ingress/acme/issuer.hpp"

#include <algorithm>
#include <future>

#include "actors/api/writes/webhook/destination.hpp"
#include "actors/net/http/client/proxy.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "node/network/ingress/acme/certificates.hpp"
#include "node/network/ingress/acme/order.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/objects/quarantine.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::acme {
namespace {

constexpr const char* shard = "ingress-0";
// Any Ingress whose hosts do not answer could fill these places, so an order counts only until it
// is overdue.
constexpr size_t concurrent_orders_max = 8;
constexpr Duration order_overdue = 1min;
constexpr size_t answer_bytes_max = 256 * 1024;
constexpr Duration order_timeout = 10min, write_again_after = 3s;

// The state of one wanted certificate.
struct Job {
  // If these change, the job starts again.
  std::vector<std::string> hosts;
  Config config;

  std::optional<Order> order;
  std::future<Result<http::Response>> response;
  std::optional<tls::KeyPair> unsaved;  // kept until it is stored, because orders are limited
  std::optional<Revision> checked;      // the version of the Secret that `renew_at` is for
  WallTime renew_at{};
  MonoTime not_before{}, deadline{};
  Duration backoff{};
  std::string pause_key;
  std::optional<Pause> pause;  // after the last order that has failed
};

// Returns the key of the Ingress or Gateway that asks for the certificate.
std::string key_of_requester(const Wanted& wanted) {
  const auto& object = wanted.object;
  return (object.kind == "Ingress" ? "networking.k8s.io/ingresses/"
                                   : "gateway.networking.k8s.io/gateways/") +
         object.namespace_ + "/" + object.name;
}

class Issuer final : public node::Sync {
 public:
  Issuer(node::WriterSetup setup, std::shared_ptr<node::HealthBoard> health)
      : setup_(std::move(setup)), health_(std::move(health)) {}

  bool in_progress() const override { return orders_ > 0 || has_written_; }

  Status run(const objects::View& view, bool) override {
    now_ = setup_.clock->mono();
    writer_.fence({shard, view.snapshot().shard_epoch(shard)});
    has_written_ = false;
    std::map<std::string, Wanted> all;
    const bool is_host = view.snapshot().shard_host(shard) == setup_.node;
    if (is_host) all = wanted_certificates(*routing::Hosts::of(view));
    std::erase_if(jobs_, [&](const auto& each) { return !all.contains(each.first); });
    orders_ = std::ranges::count_if(jobs_,
                                    [](const auto& each) { return each.second.order.has_value(); });
    overdue_orders_ = std::ranges::count_if(jobs_, [&](const auto& each) {
      const MonoTime began = each.second.deadline - order_timeout;
      return each.second.order && now_ - began >= order_overdue;
    });
    const auto read = read_config(view);
    const Config config = read.ok() ? *read : Config();
    const objects::Quarantine quarantine(view, "acme");
    for (const auto& [id, wanted] : all) {
      const std::string key = key_of_requester(wanted);
      if (quarantine.skips(key)) continue;
      const WorkMark mark = quarantine.mark(key);
      if (objects::is_unreadable(view, "/secrets/" + wanted.namespace_ + "/" + wanted.secret))
        continue;
      auto& job = jobs_[id];
      if (job.hosts != wanted.hosts || job.config != config) job = {wanted.hosts, config};
      const Status status = advance(view, wanted, read.ok() ? wanted.problem : read.status(), job);
      if (!status.ok()) fail(view, wanted, status, job);
    }
    report_health();
    return is_host ? store_pauses(view) : Status();
  }

 private:
  void report_health() const {
    cluster::Check check{cluster::Area::credentials, cluster::CheckState::ok, "acme-orders"};
    for (const auto& [id, job] : jobs_) {
      if (job.backoff == Duration::zero()) continue;
      check.state = cluster::CheckState::warning;
      check.message = "ACME has failed to deliver a certificate for " + job.hosts[0] +
                      ". See `kubectl get events -A --field-selector reason=CertificateFailed`.";
    }
    health_->report(std::move(check), now_);
  }

  Status store_pauses(const objects::View& view) {
    if (now_ - pauses_written_ < write_again_after) return {};
    std::map<std::string, Pause> pauses;
    for (const auto& [id, job] : jobs_)
      if (job.pause) pauses[job.pause_key] = *job.pause;
    const auto plan = plan_pauses(view, pauses);
    if (plan.empty()) return {};
    pauses_written_ = now_;
    return write(view, plan);
  }

  Job new_job(const objects::View& view, const Wanted& wanted, const Config& config,
              Revision of_secret) const {
    Job job{.hosts = wanted.hosts,
            .config = config,
            .checked = of_secret,
            .pause_key = pause_key(wanted, config, of_secret)};
    const WallTime wall = true_clock_of(*setup_.clock).wall();
    job.pause = read_pause(view, job.pause_key, wall);
    if (!job.pause) return job;
    job.not_before = now_ + (job.pause->until - wall);
    job.backoff = job.pause->backoff;
    return job;
  }

  Status advance(const objects::View& view, const Wanted& wanted, const Status& problem, Job& job) {
    if (job.unsaved) return save(view, wanted, job);
    const auto secret = view.snapshot().get("/secrets/" + wanted.namespace_ + "/" + wanted.secret);
    const auto revision = secret ? secret->revision : Revision();
    // The user may have deleted a Secret that was in the way.
    if (job.checked != revision && !job.order) job = new_job(view, wanted, job.config, revision);
    if (now_ < job.not_before) return {};
    SHOAL_TRY(problem);
    if (job.order) return continue_order(job);
    const WallTime wall = true_clock_of(*setup_.clock).wall();
    if (wall < job.renew_at || orders_ - overdue_orders_ >= concurrent_orders_max) return {};
    SHOAL_ASSIGN(job.renew_at, renewal_time(view, wanted, job.config));
    return wall < job.renew_at ? Status() : begin_order(view, job);
  }

  Status begin_order(const objects::View& view, Job& job) {
    SHOAL_ASSIGN(const auto key, tls::PrivateKey::generate());
    const auto account_key = read_account_key(view);
    if (account_key.status().code() == Code::not_found) {
      if (now_ - account_written_ < write_again_after) return {};
      account_written_ = now_;
      return write(view, plan_account(key));
    }
    SHOAL_TRY(account_key);
    job.order.emplace(Account{job.config.directory, job.config.email, *account_key}, job.hosts,
                      key);
    job.deadline = now_ + order_timeout;
    ++orders_;
    return {};
  }

  Status continue_order(Job& job) {
    if (now_ >= job.deadline)
      return {Code::timeout, "the server has not finished the order in time"};
    if (!job.response.valid()) return send(job);
    if (job.response.wait_for(0s) != std::future_status::ready) return {};
    SHOAL_ASSIGN(const auto response, job.response.get());
    SHOAL_TRY(job.order->receive(response));
    job.not_before = std::min(now_ + job.order->pause(), job.deadline);
    job.unsaved = job.order->certificate();
    if (job.unsaved) job.order.reset();
    return {};
  }

  Status send(Job& job) {
    SHOAL_ASSIGN(const auto request, job.order->next_request());
    SHOAL_ASSIGN(const auto server, webhook::destination_of_url(request.url));
    // The signature covers the URL, so the path must stay exactly as it is.
    const auto path = request.url.substr(("https://" + server.authority).size());
    const auto promise = std::make_shared<std::promise<Result<http::Response>>>();
    job.response = promise->get_future();
    client_.send(
        {.host = server.host, .port = server.port, .ca_pem = job.config.ca_pem},
        {.method = request.method,
         .target = path.empty() ? "/" : path,
         .headers = {{"host", server.authority},
                     {"user-agent", "shoal"},
                     {"content-type", "application/jose+json"}},
         .body = Bytes::copy(request.body),
         .response_max = answer_bytes_max,
         .repeatable = true},
        [promise](Result<http::Response> response) { promise->set_value(std::move(response)); });
    return {};
  }

  Status save(const objects::View& view, const Wanted& wanted, Job& job) {
    const auto plan = plan_secret(view, wanted, job.config, *job.unsaved);
    if (plan.ok() && plan->empty()) {
      job = {job.hosts, job.config};
      report(
          view, wanted,
          {false, "CertificateIssued", "The Secret " + wanted.secret + " has a new certificate"});
      return {};
    }
    if (now_ < job.not_before) return {};
    job.not_before = now_ + write_again_after;
    return plan.ok() ? write(view, *plan) : plan.status();
  }

  void fail(const objects::View& view, const Wanted& wanted, const Status& why, Job& job) {
    job.backoff = next_order_backoff(job.backoff, job.order && job.order->is_placed());
    const Duration pause = std::max(job.backoff, job.order ? job.order->pause() : Duration());
    job.not_before = now_ + pause;
    if (job.order) job.pause = {true_clock_of(*setup_.clock).wall() + pause, job.backoff};
    job.order.reset();
    job.response = {};
    report(view, wanted,
           {true, "CertificateFailed",
            "Cannot get a certificate for " + wanted.hosts[0] + ": " + why.message() +
                ". Next attempt in " + api::Duration::from_ns(pause.count()).to_string()});
  }

  Status write(const objects::View& view, const objects::Plan& plan) {
    has_written_ = true;
    return writer_.write(view, plan);
  }

  void report(const objects::View& view, const Wanted& wanted, const objects::Report& report) {
    if (report.warning)
      log_warning("acme_failed", {{"namespace", wanted.namespace_}, {"message", report.message}});
    else
      log_info("acme", {{"namespace", wanted.namespace_}, {"message", report.message}});
    writer_.report(view, wanted.object, report);
  }

  const node::WriterSetup setup_;
  const std::shared_ptr<node::HealthBoard> health_;
  node::Writer writer_{"acme", setup_};
  http::Proxy client_;
  std::map<std::string, Job> jobs_;
  MonoTime account_written_{}, pauses_written_{};
  // Of the current run.
  MonoTime now_{};
  size_t overdue_orders_ = 0;  // these are part of `orders_`
  size_t orders_ = 0;          // in progress
  bool has_written_ = false;
};

}  // namespace

// Secrets and ConfigMaps change too often to be sources. The regular runs notice their changes.
node::SyncSpec issuer_sync(node::WriterSetup setup, std::shared_ptr<node::HealthBoard> health) {
  return {"acme", {std::begin(routing::Hosts::sources), std::end(routing::Hosts::sources)}, [=] {
            return std::make_unique<Issuer>(setup, health);
          }};
}

}  // namespace shoal::acme
