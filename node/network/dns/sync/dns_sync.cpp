#include "node/network/dns/sync/dns_sync.hpp"

#include "actors/dns/dns_settings.hpp"
#include "actors/runtime/services/thread.hpp"
#include "node/network/child/child.hpp"
#include "node/network/dns/forwarding.hpp"
#include "node/network/dns/records/records.hpp"
#include "node/network/dns/server/control_format.hpp"
#include "node/network/kernel/kernel.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "schema/base/files.hpp"
#include "schema/base/mutex.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::dns {
namespace {

using Services = std::map<std::string, std::set<Record>>;

constexpr Duration answer_timeout = std::chrono::seconds(5), report_every = std::chrono::seconds(1);
constexpr size_t update_records_max = 20'000;  // and those of one more Service
constexpr int unanswered_max = 2;              // updates in a row; then the process is replaced

std::string update_with(const std::function<void(control::Update::Builder)>& fill) {
  capnp::MallocMessageBuilder message;
  fill(message.initRoot<control::Update>());
  return bytes_of(message);
}

std::string empty_update() {
  return update_with([](auto) {});
}

void set_texts(capnp::List<capnp::Text>::Builder list, const std::vector<std::string>& texts) {
  for (unsigned at = 0; at < texts.size(); ++at) list.set(at, texts[at].c_str());
}

std::string update_of(const Services& services) {
  return update_with([&](control::Update::Builder update) {
    auto list = update.initServices(services.size());
    unsigned at = 0;
    for (const auto& [id, records] : services) {
      list[at].setId(id.c_str());
      auto out = list[at++].initRecords(records.size());
      unsigned place = 0;
      for (const Record& record : records) {
        auto each = out[place++];
        each.setName(record.name.c_str());
        each.setType(uint16_t(record.type));
        each.setValue(kj::arrayPtr(record.value.data(), record.value.size()).asBytes());
      }
    }
  });
}

class DnsSync final : public node::Sync {
 public:
  DnsSync(DnsSetup setup, node::SyncWaker wake)
      : setup_(std::move(setup)), wake_(std::move(wake)) {}
  ~DnsSync() override {
    Lock lock(mutex_);
    ending_ = true;
    ended_.notify_all();
  }

  Status run(const objects::View& view, bool verify) override {
    auto changed = index_.update(view, *setup_.window);
    const bool was_current = std::exchange(is_current_, false);
    if (verify) SHOAL_TRY(network::add_loopback_address(setup_.ip));
    SHOAL_ASSIGN(const bool is_new, keep_running());
    // Clients would cache negative answers.
    if (index_.lacks_cluster_state()) return {};
    // Admission refuses invalid settings. If it was off, the last valid ones stay in place.
    const auto settings = settings_of(view);
    const Domains before = domains();
    const bool reconfigured = settings.ok() && settings_ != *settings;
    if (settings.ok()) settings_ = *settings;
    const bool from_scratch = !was_current || is_new || before != domains();
    if (from_scratch || reconfigured || verify) SHOAL_TRY(send_resolver());
    SHOAL_TRY(from_scratch ? send_zone(view) : send_services(view, changed));
    is_current_ = true;
    if (settings.ok()) return {};
    return {Code::invalid, "ConfigMap kube-system/shoal-dns: " + settings.status().message()};
  }

 private:
  Domains domains() const {
    if (settings_.domain == default_domain) return {settings_.domain};
    return {settings_.domain, std::string(default_domain)};
  }

  // Returns whether it has started a process.
  Result<bool> keep_running() {
    if (!child_) {
      const network::Address address{setup_.ip, network::dns_port};
      SHOAL_ASSIGN(child_,
                   network::Child::open({.name = "dns",
                                         .data_dir = setup_.data_dir,
                                         .user = network::dns_user,
                                         .sockets = {{address, SOCK_DGRAM}, {address, SOCK_STREAM}},
                                         .ready_request = empty_update(),
                                         .on_exit = wake_}));
      reporter_ = Thread("dns-reports", [this] { collect_reports(); });
    }
    if (child_->serving_version() == version_) return false;
    const Status status = child_->start({program_}, version_);
    if (status.ok()) return true;
    return Status(status.code(), "cannot start the name server: " + status.message());
  }

  void collect_reports() {
    const auto has_ended = [this] {
      Lock lock(mutex_);
      return ended_.wait_for(lock, report_every, [this]() REQUIRES(mutex_) { return ending_; });
    };
    while (!has_ended()) {
      if (const auto report = child_->ask(empty_update(), report_every); report.ok())
        (void)metrics_.add(*report);
      wake_();  // to read the settings; as a source, each write of a ConfigMap would cost a run
    }
  }

  Status send(const std::string& update) {
    const auto report = child_->ask(update, answer_timeout);
    const Status status = report.ok() ? metrics_.add(*report) : report.status();
    unanswered_ = status.ok() ? 0 : unanswered_ + 1;
    if (unanswered_ == unanswered_max) {
      unanswered_ = 0;
      child_->kill();
    }
    return status;
  }

  Status send_resolver() {
    Forwarding forwarding = settings_.stub_domains;
    std::vector<std::string> stub_domains;
    for (const auto& [domain, servers] : forwarding) stub_domains.push_back(domain);
    forwarding[""] = settings_.upstreams.empty() ? name_servers_in(read_file(setup_.resolv_conf))
                                                 : settings_.upstreams;
    return send(update_with([&](control::Update::Builder update) {
      auto resolver = update.initResolver();
      const auto configurations = unbound_configurations(forwarding, print_ipv4(setup_.ip));
      set_texts(resolver.initConfigurations(configurations.size()), configurations);
      set_texts(resolver.initStubDomains(stub_domains.size()), stub_domains);
    }));
  }

  Status send_zone(const objects::View& view) {
    SHOAL_TRY(send(update_with([this](control::Update::Builder update) {
      set_texts(update.initDomains(domains().size()), domains());
    })));
    std::set<std::string> all;
    for (const auto& [id, entry] : index_.entries()) all.insert(id);
    SHOAL_TRY(send_services(view, all));
    return send(update_with([](control::Update::Builder update) { update.setComplete(true); }));
  }

  Status send_services(const objects::View& view, const std::set<std::string>& ids) {
    Services services;
    size_t count = 0;
    for (const auto& id : ids) {
      count += 1 + (services[id] = records_of_service(view, id)).size();
      if (count < update_records_max && id != *ids.rbegin()) continue;
      SHOAL_TRY(send(update_of(std::exchange(services, {}))));
      count = 0;
    }
    return {};
  }

  std::set<Record> records_of_service(const objects::View& view, const std::string& id) {
    const WorkMark mark = index_.mark(id);
    const auto* entry = index_.find(id);
    if (!entry) return {};
    bool reached_limit = false;
    auto records = records_of(*entry, domains(), &reached_limit);
    // All nodes see the problem, but only one reports it.
    if (reached_limit && view.snapshot().shard_host("load-balancer-0") == setup_.writer.node) {
      const auto& metadata = entry->service->metadata;
      writer_.report(
          view, {"v1", "Service", metadata.namespace_, metadata.name, metadata.uid},
          {true, "LimitExceeded",
           "Some SRV records are omitted, because the Service has too many ports and endpoints"});
    }
    return records;
  }

  const DnsSetup setup_;
  const node::SyncWaker wake_;
  const std::string program_ = runtime::beside_own_executable("shoal-dns");
  const std::string version_ = network::program_version(program_);
  const DnsMetrics metrics_{*setup_.metrics};
  node::Writer writer_{"network", setup_.writer};
  network::ServiceIndex index_{"dns"};
  Settings settings_;
  std::unique_ptr<network::Child> child_;
  bool is_current_ = false;  // the process has all that `index_` has
  int unanswered_ = 0;
  Mutex mutex_;
  ConditionVariable ended_;
  bool ending_ GUARDED_BY(mutex_) = false;
  Thread reporter_;  // last, so that it ends first
};

}  // namespace

node::SyncSpec dns_sync(const DnsSetup& setup) {
  const node::SyncWaker wake;
  // After a restart of the machine, pods need names even if the cluster has no leader.
  return {.name = "dns",
          .sources = {network::services_prefix, network::slices_prefix},
          .make = [=] { return std::make_unique<DnsSync>(setup, wake); },
          .leader_wait_max = std::chrono::seconds(2),
          .wake = wake};
}

}  // namespace shoal::dns
