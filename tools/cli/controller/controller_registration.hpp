#pragma once
// ControllerRegistration prepares a cluster for the program that `shoal controller run` starts, and
// keeps the program's credentials in a private folder, which the destructor removes. Not thread
// safe.

#include <map>
#include <memory>
#include <set>

#include "tools/cli/api_session.hpp"
#include "tools/sdk/project/manifests/manifests.hpp"
#include "tools/sdk/project/manifests/ownership.hpp"
#include "tools/sdk/project/program.hpp"

namespace shoal::cli {

class ControllerRegistration {
 public:
  static Result<std::unique_ptr<ControllerRegistration>> open(const Arguments& arguments);
  ~ControllerRegistration();
  ControllerRegistration(const ControllerRegistration&) = delete;

  // Returns the manifests, each with its object in the cluster. It changes nothing. The last one is
  // the Deployment if there is an image, and otherwise the Controller.
  Result<std::vector<project::WantedObject>> wanted_objects(
      const external::Description& description, const std::string& image = "", int replicas = 0);
  // Applies the objects that the program needs (tools/sdk/project/manifests/ownership.hpp), and
  // gets a token. Returns lines for the user.
  Result<std::vector<std::string>> install(const external::Description& description);
  // Replaces the token when half of its lifetime has passed.
  Status keep_token_fresh();
  // Returns the Controller of the last install().
  Result<json::Value> controller();

  const std::string& folder() const { return folder_; }
  // The variables with which the program finds the cluster.
  const std::vector<std::string>& environment() const { return environment_; }
  // Says what remains in the cluster, and how to remove it. Empty if nothing does.
  std::string leftovers() const;

 private:
  explicit ControllerRegistration(ApiSession api) : api_(std::move(api)) {}
  Result<json::Value> get_or_null(const std::string& path);
  Result<project::Resource> discover(const external::Kind& kind);
  Result<std::vector<json::Value>> manifests(const external::Description& description);
  Status issue_token();

  ApiSession api_;
  project::Installation installation_;
  project::Program program_;
  bool force_ = false;
  bool allows_breaking_change_ = false;
  std::string folder_;
  std::vector<std::string> environment_;
  std::string controller_path_;
  std::string account_path_;
  MonoTime renew_at_;
  std::map<std::string, std::set<std::string>> own_;  // names for kubectl, by namespace
};

}  // namespace shoal::cli
