#pragma once
// Channel is the connection of a session: an inherited socket, or TLS to the API of a node after
// the upgrade. Used by one thread.

#include <memory>
#include <string>
#include <string_view>

#include "schema/base/fd.hpp"
#include "schema/base/result.hpp"

struct ssl_st;

namespace shoal::sdk {

struct Credentials {
  std::string token_file;
  std::string ca_file;      // empty: the authorities of the system
  std::string server_name;  // in the certificate; empty: the host of the URL
};

class Channel {
 public:
  explicit Channel(int socket) : socket_(socket) {}  // takes the descriptor
  Channel(const Channel&) = delete;
  ~Channel();

  // Opens the session of a controller at https://HOST[:PORT][/PATH]. Blocks for up to 3 s in each
  // step.
  static Result<std::unique_ptr<Channel>> open(std::string_view url, std::string_view controller,
                                               const Credentials& credentials);

  // These return the number of bytes, which is 0 if they would have to wait. The end of the stream
  // is an error.
  Result<size_t> read(char* buffer, size_t size);
  Result<size_t> write(std::string_view bytes);
  int socket() const { return socket_.get(); }

 private:
  Status start_tls(const std::string& host, const Credentials& credentials);
  Status upgrade(const std::string& request);
  Result<size_t> tls_result(int result);

  Fd socket_;
  ssl_st* tls_ = nullptr;
};

}  // namespace shoal::sdk
