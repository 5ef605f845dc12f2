#pragma once
// While a Cork exists, the exchanges to which its thread writes do not wake their I/O threads. Its
// destructor wakes each of these threads once, so that the streams of a connection share TLS
// records and system calls. The thread must not wait for a client meanwhile. Corks may be nested.

#include <memory>
#include <vector>

namespace shoal::http {

class Stream;

class Cork {
 public:
  Cork();
  ~Cork();
  Cork(const Cork&) = delete;
  Cork& operator=(const Cork&) = delete;

 private:
  friend class Stream;
  Cork* const outer_;
  std::vector<std::shared_ptr<Stream>> streams_;
};

}  // namespace shoal::http
