#pragma once
// TestCluster is the throw-away cluster of one run: one shoald with simulated nodes, which ends
// with this object. It carries out the steps of a scenario as the administrator. All functions
// block. Not thread safe.

#include <map>

#include "tools/client/api_client.hpp"
#include "tools/sdk/operators/analysis/trace.hpp"
#include "tools/sdk/project/process.hpp"
#include "tools/sdk/scenario/scenario.hpp"

namespace shoal::operators {

// Where the API serves a kind.
struct Resource {
  std::string group, version, plural;
  bool namespaced = false;

  std::string kind() const { return group.empty() ? plural : plural + "." + group; }
  std::string path(const std::string& namespace_ = "", const std::string& name = "") const;
  Key key_of(const scenario::Object& object) const;
};

class TestCluster {
 public:
  // Keeps its data and its log in `folder`, which must exist.
  static Result<std::unique_ptr<TestCluster>> start(const std::string& shoald,
                                                    const std::string& folder, size_t nodes);
  ~TestCluster();  // also deletes the data

  const http::ClientOptions& access() const { return access_; }
  pid_t pid() const { return process_->pid(); }
  Status check_running();

  // Fails unless the status is a success. The error has the message of the API.
  Result<json::Value> call(const std::string& method, const std::string& target,
                           const json::Value& body = {}, std::string_view content_type = "");
  Result<uint64_t> revision();
  // Waits some seconds for a kind whose definition is new.
  Result<Resource> resource_of(const scenario::Object& object);

  Status write(const scenario::Step& step, const scenario::Object& object);
  // Returns why a step `expect` is not met; empty if it is.
  Result<std::string> unmet(const scenario::Step& step);
  // Does the work of a storage driver if the claim asks for another size than it has.
  void resize(const json::Value& claim);

 private:
  explicit TestCluster(std::string folder) : folder_(std::move(folder)) {}
  Status connect();
  Status discover();

  const std::string folder_;
  std::unique_ptr<project::Process> process_;
  http::ClientOptions access_;
  std::unique_ptr<client::ApiClient> client_;
  // By apiVersion and kind. The entries without an apiVersion are the preferred ones.
  std::map<std::pair<std::string, std::string>, Resource> resources_;
};

}  // namespace shoal::operators
