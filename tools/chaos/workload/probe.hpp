#pragma once
// A probe is a user's own check of their application, which runs while faults are injected. Pure.
//
//   http://web/ gap<2s                      a Service of the cluster: NAME[.NAMESPACE][:PORT]
//   tcp://db:5432 gap<10s                   a connection to a Service
//   https://shop.example.com/ errors<1%     a URL outside of the cluster
//   ./check.sh --quick p99<200ms every=1s   anything else is a shell command on this machine

#include <optional>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

struct Probe {
  std::string text;     // as the user wrote it
  std::string command;  // empty for a URL

  // The parts of a URL.
  bool tls = false;   // https://
  bool tcp = false;   // tcp://, which only opens a connection
  std::string host;   // in lower case, and without the brackets of an IPv6 address
  uint16_t port = 0;  // 0 if the URL has none
  std::string path;   // with the query; it begins with a slash

  bool derived = false;    // from --target: it may be left out if it never works
  bool redirects = false;  // it is derived, and its path was seen to answer with a redirect

  // The conditions. A probe without any must always succeed.
  std::optional<Duration> gap;      // the longest time between two successes stays below this
  std::optional<double> errors;     // the share of failed attempts, from 0 to 1, stays below this
  std::optional<Duration> latency;  // `latency_share` of the successful attempts are faster
  double latency_share = 1;         // above 0, and at most 1

  Duration every{};    // from the start of one attempt to that of the next; shorter than `gap`
  Duration timeout{};  // of one attempt; longer than `latency`
};

// bad_request: the message quotes the text and says how to correct it.
Result<Probe> parse_probe(std::string_view text);

// Returns the port of the probe's URL, or else that of its scheme.
inline uint16_t port_or_default(const Probe& probe) {
  if (probe.port != 0) return probe.port;
  return probe.tls ? 443 : 80;
}

// Whether the status only shows that a derived path was a wrong guess. 501 is the answer of a
// server that has no GET.
inline bool is_wrong_guess(int status) {
  return status / 100 == 4 || status == 501;
}

}  // namespace shoal::chaos
