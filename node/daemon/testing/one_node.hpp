#pragma once
// OneNode runs a complete node in this process, on loopback, with a simulated runtime. Its data
// directory is deleted at the end. Not thread safe.

#include <functional>
#include <memory>
#include <string>

#include "actors/net/http/client/client.hpp"
#include "node/daemon/real_environment.hpp"
#include "node/daemon/services/node.hpp"

namespace shoal::daemon {

class OneNode {
 public:
  // `change` can modify the default options.
  explicit OneNode(const std::function<void(options::Options&)>& change = [](options::Options&) {});
  ~OneNode();

  const Status& started() const { return started_; }
  http::Response get(const std::string& target);
  http::Response remove(const std::string& target);
  http::Response post(const std::string& target, const std::string& json,
                      Duration timeout = std::chrono::seconds(30));
  // Repeats a GET every few milliseconds until `accepts` returns true for the response. Returns
  // false if `timeout` is over. last() returns the last response.
  bool until(const std::string& target, const std::function<bool(const http::Response&)>& accepts,
             Duration timeout = std::chrono::seconds(30));
  std::string last() const { return last_; }

 private:
  http::Response ask(http::ClientRequest request);
  std::string last_;
  std::string directory_;
  Status started_;
  std::unique_ptr<RealEnvironment> environment_;
  std::unique_ptr<Node> node_;
  std::unique_ptr<http::Client> client_;
};

}  // namespace shoal::daemon
