#pragma once
// Describes a web application, and returns its objects. Pure.

#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::deploy {

inline constexpr std::string_view name_label = "app.kubernetes.io/name";
inline constexpr std::string_view manager_label = "app.kubernetes.io/managed-by";
inline constexpr std::string_view manager_name = "shoal-deploy";
inline constexpr std::string_view volume_name = "shoal-data";  // in the pod
// Distinguishes the pods of this deployment from those of earlier ones.
inline constexpr std::string_view version_annotation = "shoal.dev/deployed";

struct Application {
  std::string name;
  std::string namespace_;  // empty: the objects name none
  std::string image;
  std::string host;  // empty: there is no Ingress
  int port = 0;
  int replicas = 2;
  std::vector<std::string> environment;  // NAME=VALUE
  std::vector<std::string> arguments;
  bool tls = true;
  bool acme = false;
  std::string volume_path, volume_size;  // empty: there is no claim
  std::string volume_class;              // empty: the default one

  std::string url() const { return (tls ? "https://" : "http://") + host + "/"; }
  std::string secret_name() const { return name + "-tls"; }
  std::string claim_name() const { return name + "-data"; }
  std::string version() const;  // a hash of what its pods run
};

// Returns a name for the objects of an image: my-app for example.com/team/my_app:1.
std::string application_name(const oci::Name& image);

// The error is bad_request, and names the flag.
Status check_application(const Application& application);
Status set_volume(Application& application, const std::string& text);  // PATH:SIZE; likewise

struct Object {
  std::string path;  // in the API
  json::Value content;
};
// Returns the claim if there is a volume, the Deployment, the Service, and the Ingress if there is
// a host.
std::vector<Object> objects_of(const Application& application);
std::string deployment_path(const Application& application);
std::string claim_path(const Application& application);
std::string ingress_path(const Application& application);

}  // namespace shoal::deploy
