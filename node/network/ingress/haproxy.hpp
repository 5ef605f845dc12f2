#pragma once
// Haproxy keeps the HAProxy process of this node in line with the cluster. It changes plain routes,
// endpoints, certificates and ACME challenges through the runtime API. For other changes, it starts
// a new process, and the previous one finishes its connections. All functions block.

#include "node/network/child/child.hpp"
#include "node/network/ingress/haproxy/certificate_list.hpp"
#include "node/network/ingress/haproxy/routes.hpp"
#include "node/network/ingress/ingress_metrics.hpp"

namespace shoal::network {

inline constexpr const char* haproxy_path = "/usr/sbin/haproxy";

struct HaproxySetup {
  std::map<routing::ListenerPort, Address> addresses;  // at which the node listens
  std::string data_dir;
  std::string access_log;                 // the path of the file; empty: none
  metrics::Registry* metrics = nullptr;   // must outlive the object
  std::function<void()> on_exit = {};     // called on another thread when a process has ended
  std::vector<std::string> proxies = {};  // see haproxy::Settings
  std::string program = haproxy_path;
  Duration reload_interval = 1s;  // from the end of a reload to the start of the next one
};

class Haproxy {
 public:
  struct Wanted {
    std::shared_ptr<const routing::Table> table;
    haproxy::Services services;
    haproxy::CertificateList certificates;
    std::string challenges;  // see render_challenges()
    // The addresses besides the node's own at which it serves the shared routes.
    std::set<uint32_t> shared_addresses = {};
  };

  // Adopts a process that runs. The first update() replaces it.
  static Result<std::unique_ptr<Haproxy>> open(const HaproxySetup& setup);
  Haproxy(const HaproxySetup& setup, std::unique_ptr<Child> child);

  // These tell the next update() what has changed. routes_changed() covers the table, the
  // certificates, the challenges, the addresses and Secrets with passwords.
  void routes_changed() { may_differ_ = certificates_changed_ = true; }
  void service_changed(const std::string& id, bool only_endpoints);

  // After an error, the previous configuration stays in use.
  Status update(const objects::View& view, const Wanted& wanted);
  // Whether a change has to wait for the pause after the previous one. Call update() again soon.
  bool waits() const { return may_differ_ || must_reload_ || certificates_changed_; }
  // Kills a process that has not answered three calls in a row, and tries the missing ports again.
  // Call this every few seconds.
  void check_health();
  // Returns an error unless HAProxy runs, has all its ports, and has answered the last call.
  Status health() const;
  const std::set<haproxy::ClosedObject>& closed_objects() const { return closed_; }
  // An error for each socket that cannot be opened. HAProxy serves the others.
  const std::vector<std::string>& port_errors() const { return port_errors_; }
  uid_t user_id() const { return child_->user_id(); }

 private:
  using Namespaces = std::set<std::string>;
  // The state of the serving process.
  struct Installed {
    haproxy::Routes routes;
    haproxy::CertificateList certificates;
    std::string challenges;
    std::string program_version;
    std::map<std::string, std::string> refused_digests = {};  // by namespace
  };

  bool change_at_runtime(const Wanted& wanted);
  bool change_certificates(const Wanted& wanted);
  bool change_routes(const objects::View& view, const Wanted& wanted, const haproxy::Config& config,
                     bool even_partly);
  bool send_all(const std::vector<std::string>& commands);
  bool send(const std::string& request);
  bool is_outdated(const haproxy::Config& config, const Wanted& wanted) const;
  Status reload(const objects::View& view, const Wanted& wanted, const haproxy::Config& config);
  void note_installed(const haproxy::Config& config);
  haproxy::Config render(const objects::View& view, const Wanted& wanted,
                         const Namespaces& closed) const;
  std::vector<routing::ListenerPort> open_ports();
  Result<Installed> write_files(const haproxy::Config& config, const Wanted& wanted,
                                const Namespaces& closed);
  Status start(const haproxy::Config& config, const Wanted& wanted);
  Result<Namespaces> find_refused(const objects::View& view, const Wanted& wanted,
                                  Namespaces suspects);

  const std::string program_;
  const haproxy::Settings settings_;
  const Duration reload_interval_;
  const uint32_t seed_;
  const std::unique_ptr<Child> child_;
  const IngressMetrics metrics_;
  std::optional<Installed> installed_;
  std::set<std::string> used_services_, changed_services_;
  Namespaces refused_, over_limit_;
  std::set<haproxy::ClosedObject> closed_;
  std::vector<std::string> port_errors_;
  Status failure_;  // of the last reload
  bool may_differ_ = true, must_reload_ = true, certificates_changed_ = false;
  MonoTime next_reload_{}, next_maps_{};
  int unanswered_ = 0;
};

}  // namespace shoal::network
