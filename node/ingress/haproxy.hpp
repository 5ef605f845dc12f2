#pragma once
// Haproxy keeps the HAProxy process of this node in line with the cluster. It changes plain routes,
// endpoints, certificates and ACME challenges through the runtime API. For other changes, it starts
// a new process, and the previous one finishes its connections. All functions block.

#include "node/child/child.hpp"
#include "node/ingress/config/certificate_list.hpp"
#include "node/ingress/config/pacing.hpp"
#include "node/ingress/config/routes.hpp"
#include "node/ingress/ingress_measures.hpp"

namespace shoal::network {

inline constexpr const char* haproxy_path = "/usr/sbin/haproxy";

struct HaproxySetup {
  std::map<routing::ListenerPort, Address> addresses;  // at which the node listens
  std::string data_dir;
  std::string access_log;                // the path of the file; empty: none
  metrics::Registry* metrics = nullptr;  // must outlive the object
  std::function<void()> on_exit = {};    // called on another thread when a process has ended
  std::string program = haproxy_path;
  uint64_t open_files_max = 1 << 20;  // HAProxy uses no more, even if its limit is higher
  size_t draining_of_namespace_max = haproxy::ReloadPacer::young_max;
};

class Haproxy {
 public:
  struct Wanted {
    std::shared_ptr<const routing::Table> table;
    haproxy::Services services;
    haproxy::CertificateList certificates;
    std::string challenges;  // see render_challenges()
  };

  // Adopts a process that runs. The first update() replaces it.
  static Result<std::unique_ptr<Haproxy>> open(const HaproxySetup& setup);
  Haproxy(const HaproxySetup& setup, std::unique_ptr<node::Child> child);

  // These say what the next update() has to look at. The first one stands for the table, the
  // certificates, the challenges and Secrets with passwords.
  void routes_changed() { may_differ_ = certificates_changed_ = true; }
  void service_changed(const std::string& id, bool only_endpoints);

  // After an error, the previous configuration stays in use.
  Status update(const objects::View& view, const Wanted& wanted);
  // Whether a change has to wait for the pause after the previous one. Call update() again soon.
  // A change that the ReloadPacer delays does not count; a later update() makes it.
  bool waits() const { return may_differ_ || must_reload_ || certificates_changed_; }
  // Kills a process that has not answered three calls in a row. Call this every few seconds.
  void check_health();
  const std::set<haproxy::ClosedObject>& closed_objects() const { return closed_; }
  // One object of each namespace whose changes wait for the ReloadPacer.
  const std::set<haproxy::ClosedObject>& delayed_objects() const { return delayed_objects_; }
  uid_t user_id() const { return child_->user_id(); }

 private:
  using Namespaces = std::set<std::string>;
  // The state of the serving process.
  struct Installed {
    haproxy::Routes routes;
    haproxy::CertificateList certificates;
    std::string challenges;
    Namespaces namespaces;  // that had routes when it started
    std::string program_version = {};
    std::map<std::string, std::string> refused_digests = {};  // by namespace
    // The certificates for which a command has failed, with their namespaces. By file.
    std::map<std::string, std::string> failed_certificates = {};
  };

  bool change_at_runtime(const Wanted& wanted);
  bool change_certificates(const Wanted& wanted);
  bool send_all(const std::vector<std::string>& commands);
  bool send(const std::string& request);
  Status change_routes(const objects::View& view, const Wanted& wanted);
  Namespaces other_payers(const haproxy::Config& config, const Wanted& wanted) const;
  Status reload(const objects::View& view, const Wanted& wanted, const haproxy::Config& config,
                const haproxy::Spares& spares);
  void note_installed(const haproxy::Config& config, const haproxy::RouteChange& change);
  haproxy::Config render(const objects::View& view, const Wanted& wanted,
                         const Namespaces& closed) const;
  Result<Installed> write_files(const haproxy::Config& config, const Wanted& wanted,
                                const Namespaces& closed, const haproxy::Spares& spares);
  Status start(const haproxy::Config& config, const Wanted& wanted, const haproxy::Spares& spares);
  Result<Namespaces> find_refused(const objects::View& view, const Wanted& wanted,
                                  Namespaces suspects);

  const std::string program_;
  const haproxy::Settings settings_;
  const uint32_t seed_;
  const std::unique_ptr<node::Child> child_;
  const IngressMeasures measures_;
  std::optional<Installed> installed_;
  std::set<std::string> used_services_, changed_services_;
  Namespaces refused_, over_limit_;
  haproxy::ReloadPacer pacer_;
  Namespaces delayed_payers_;  // see RouteChange::payers
  std::set<haproxy::ClosedObject> closed_, delayed_objects_;
  bool may_differ_ = true, must_reload_ = true, certificates_changed_ = false;
  MonoTime next_reload_{};
  int unanswered_ = 0;
};

}  // namespace shoal::network
