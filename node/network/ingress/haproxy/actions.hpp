#pragma once
// Actions turns rules into the Actions of a Config. Equal actions share one name. Pure. Not for
// other modules.
//
// The actions of plain rules are shared: their lines do not name the rule, but read its values from
// txn.target, which is BACKEND|OBJECT|SERVICE:PORT|1. The last part is 0 without a ClusterIP.

#include "node/network/ingress/haproxy/access.hpp"
#include "node/network/ingress/haproxy/config.hpp"

namespace shoal::haproxy {

struct WeightedAction {
  std::string name;
  uint64_t weight = 1;
  std::string values = {};  // of a shared action: the end of txn.target
};

struct Refusal {
  int status;
  std::string_view reason;
};
inline constexpr Refusal no_match{404, "No Ingress or route matches this request"},
    invalid_match{500, "The route has an invalid match"},
    too_complex{500, "The request is too complex for a regular expression"};

class Actions {
 public:
  // All arguments must outlive the object. Adds all refusals, so that a change of the maps can
  // begin to use any of them.
  Actions(const objects::View& view, const Services& services, Config& config);

  // Returns at least one action, each with a weight above 0. Only a match that `fits_maps` can get
  // a shared action.
  const std::vector<WeightedAction>& of(const routing::Rule& rule, const routing::Match& match,
                                        bool fits_maps);
  // These two return actions that belong to no rule.
  std::string refusal(const Refusal& refusal);
  std::string redirect_to_https(uint16_t port);
  // These two replace the actions of a rule, and add its object to Config::closed.
  std::string over_limit(const routing::Rule& rule);
  std::string refused(const routing::Rule& rule);

  const std::set<std::string>& sections() const { return sections_; }

 private:
  struct Usage {
    size_t actions = 0, bytes = 0;
    size_t rendered_bytes = 0;  // also counts the texts that were dropped because they are equal
  };
  struct RenderedAccess {
    AccessConfig config;  // its sections move to sections_ with the first action
    std::string hash;
  };

  std::vector<WeightedAction> render(const routing::Rule& rule, const routing::Match& match);
  WeightedAction shared(const routing::Rule& rule);
  std::string shared_refusal(int status);
  Action forwarding(const routing::Rule& rule, const routing::Match& match,
                    const routing::Backend& backend);
  Usage& usage_of(const routing::Rule& rule) { return usage_[{rule.kind, rule.object}]; }
  RenderedAccess& access_of(const routing::Rule& rule);
  // The lines of `access` come before those of the action, and `start` before both.
  std::string add(Action action, const routing::Rule* rule = nullptr, const std::string& start = "",
                  RenderedAccess* access = nullptr);

  const objects::View& view_;
  const Services& services_;
  Config& config_;
  std::map<const routing::Match*, std::vector<WeightedAction>> by_match_;
  std::string too_many_rules_;  // the name of that refusal
  std::map<const routing::Access*, RenderedAccess> access_;
  std::map<std::pair<std::string_view, std::string_view>, Usage> usage_;  // by kind and object
  std::set<std::string> sections_;
};

}  // namespace shoal::haproxy
