#pragma once
// Actions turns rules into the Actions of a Config. Equal ones get one name. Pure. Not for other
// modules.

#include "node/ingress/config/config.hpp"

namespace shoal::haproxy {

struct WeightedAction {
  std::string name;
  uint64_t weight = 1;
};

class Actions {
 public:
  // All arguments must outlive the object.
  Actions(const objects::View& view, const Services& services, uint64_t requests_max,
          Config& config)
      : view_(view), services_(services), requests_max_(requests_max), config_(config) {}

  // Returns at least one action, each with a weight above 0.
  const std::vector<WeightedAction>& of(const routing::Rule& rule, const routing::Match& match);
  // These two belong to no rule.
  std::string refusal(int status, std::string_view reason);
  std::string redirect_to_https(uint16_t port);
  // These two replace the actions of a rule, and add its object to Config::closed.
  std::string over_limit(const routing::Rule& rule);
  std::string refused(const routing::Rule& rule);

  const std::string& access_lines(const routing::Rule& rule);
  const std::set<std::string>& sections() const { return sections_; }

 private:
  struct Usage {
    size_t actions = 0, bytes = 0;
  };

  std::vector<WeightedAction> render(const routing::Rule& rule, const routing::Match& match);
  Action forwarding(const routing::Rule& rule, const routing::Match& match,
                    const routing::Backend& backend);
  std::string add(Action action, const routing::Rule* rule = nullptr);

  const objects::View& view_;
  const Services& services_;
  const uint64_t requests_max_;  // that HAProxy can forward at a time
  Config& config_;
  std::map<const routing::Match*, std::vector<WeightedAction>> by_match_;
  std::map<const routing::Access*, std::string> access_;
  std::map<std::string, Usage> usage_;  // by namespace
  std::set<std::string> sections_;
};

}  // namespace shoal::haproxy
