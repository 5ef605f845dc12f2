#pragma once
// Parses Prometheus' text format 0.0.4. It is strict: everything that could confuse a scraper is an
// error. Used by tests and to read the metrics of other nodes. Pure; accepts any bytes.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::metrics {

struct Sample {
  std::string name;  // for histograms with the suffix _bucket, _sum or _count
  std::map<std::string, std::string> labels;  // for buckets including `le`
  double value = 0;
};

struct PageFamily {
  std::string help, type;
  std::vector<Sample> samples;
};

// Returns the families by name. bad_request, with the line number, if
// - HELP and TYPE do not directly precede the samples,
// - a family, a series or a label occurs twice,
// - a name, an escape sequence or a number is invalid,
// - a counter is negative, or
// - a histogram's buckets decrease, lack +Inf, or do not match its count.
[[nodiscard]] Result<std::map<std::string, PageFamily>> parse_page(std::string_view text);

}  // namespace shoal::metrics
