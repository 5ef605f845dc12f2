#include "node/network/dns/sync/dns_sync.hpp"

#include "node/network/dns/server/control_format.hpp"

namespace shoal::dns {
namespace {

std::string_view label_of(const std::map<unsigned, std::string_view>& labels, unsigned number) {
  const auto found = labels.find(number);
  return found == labels.end() ? "other" : found->second;
}

const std::map<unsigned, std::string_view> route_labels{
    {0, "cluster"}, {1, "stub"}, {2, "upstream"}},
    type_labels{{1, "A"},    {2, "NS"},    {5, "CNAME"}, {6, "SOA"},    {12, "PTR"}, {15, "MX"},
                {16, "TXT"}, {28, "AAAA"}, {33, "SRV"},  {65, "HTTPS"}, {255, "ANY"}},
    code_labels{{0, "NOERROR"},  {1, "FORMERR"}, {2, "SERVFAIL"},
                {3, "NXDOMAIN"}, {4, "NOTIMP"},  {5, "REFUSED"}};

}  // namespace

DnsMetrics::DnsMetrics(metrics::Registry& registry)
    : requests_(registry.counters("shoal_dns_requests_total",
                                  "Answered DNS queries; the zone is cluster, stub or upstream",
                                  {"proto", "rcode", "type", "zone"})),
      rejected_(registry.counter("shoal_dns_rejected_total",
                                 "DNS queries and connections that exceeded a client's limit")),
      forward_seconds_(registry.histogram(
          "shoal_dns_forward_duration_seconds",
          "Time to look up a name outside the cluster, also in the cache", metrics::disk_seconds)) {
}

Status DnsMetrics::add(std::string_view bytes) const {
  try {
    read_control_message<control::Report>(bytes, [this](control::Report::Reader report) {
      for (const auto each : report.getRequests())
        requests_
            .with({each.getOverTcp() ? "tcp" : "udp", label_of(code_labels, each.getCode()),
                   label_of(type_labels, each.getType()),
                   label_of(route_labels, unsigned(each.getRoute()))})
            .add(each.getCount());
      for (const float seconds : report.getForwardSeconds())
        if (seconds >= 0 && seconds < 3600) forward_seconds_.observe(double{seconds});
      rejected_.add(report.getRejected());
    });
  } catch (const kj::Exception&) {
    return {Code::unavailable, "shoal-dns has sent no valid answer"};
  }
  return {};
}

}  // namespace shoal::dns
