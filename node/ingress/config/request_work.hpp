#pragma once
// Bounds the time that HAProxy spends on the `use_backend` lines for one request, because all
// tenants share its threads. A unit of work takes at most about a nanosecond, whatever the request
// is. Pure. Not for other modules.

#include <map>

#include "actors/routing/route.hpp"

namespace shoal::haproxy {

struct MatchWork {
  size_t tests = 0;   // the work for its lines if its expressions get only a few steps
  size_t shares = 0;  // its expressions get so many shares of the work for further steps
};
MatchWork work_of(const routing::Rule& rule, const routing::Match& match);

// Divides the work of one site fairly among its namespaces. Each may spend half of its budget on
// tests. All that it does not spend buys further steps for its expressions.
class SiteWork {
 public:
  struct Claim {
    const routing::Rule* rule;
    const routing::Match* match;
    MatchWork work;
  };
  // `refusal` is one line that tests only the literal start of the expression for the path.
  enum class Grant : uint8_t { nothing, refusal, lines };

  // Takes the matches that need lines. The earlier claims of a namespace are served first.
  explicit SiteWork(const std::vector<Claim>& claims);

  // Call this at most once for each claim.
  Grant take(const routing::Match& match);
  // Returns the work of one share. The namespace must have a claim.
  size_t share_of(const std::string& namespace_) const;

 private:
  struct Account {
    size_t spent = 0, shares = 0;
  };

  size_t budget_;                                 // of each namespace
  std::map<std::string_view, Account> accounts_;  // by namespace
  std::multimap<const routing::Match*, Grant> grants_;
};

// The limits above apply to one request. This script also limits the share of a thread that a flood
// of slow requests can take. It defines two converters, which must run in one pass over the lines:
//   ACCOUNT|CLIENT|BYTES,lua.begin_lines   gives "refuse" if the account has had its share
//   TEXT,lua.end_lines                     charges the time since then, and gives the text
std::string_view request_time_lua();

// Returns beginnings for an expression that backtracks. Each limits its steps, and accepts another
// range of lengths. A text of more than 4,096 bytes passes none of them.
std::vector<std::string> limits_for(const routing::Pattern& pattern, size_t share);

}  // namespace shoal::haproxy
