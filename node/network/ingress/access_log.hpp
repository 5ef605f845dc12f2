#pragma once
// AccessLog takes the lines that HAProxy writes for requests, counts them in the metrics, and
// appends them to a file. One thread at a time may use it.

#include <string>
#include <vector>

#include "node/network/ingress/ingress_metrics.hpp"

namespace shoal::network {

class AccessLog {
 public:
  // `path` is empty if there is no file. When the file reaches `file_bytes_max`, it is rotated to
  // PATH.1.
  AccessLog(std::string path, metrics::Registry& registry, int64_t file_bytes_max = 32 << 20);

  // Handles and removes the lines of requests. Also removes the messages that HAProxy prints at
  // every change. Blocks.
  void take(std::vector<std::string_view>& lines);

 private:
  void count(std::string_view line);
  void append(std::string_view text) const;

  const std::string path_;
  const int64_t file_bytes_max_;
  const IngressMetrics metrics_;
};

}  // namespace shoal::network
