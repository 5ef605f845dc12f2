#pragma once
// Reads and edits kubeconfigs. Pure.

#include <string>

#include "actors/net/http/client/client.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::client {

struct Kubeconfig {
  std::string text;
  std::string context = {};  // empty: the current one
};

// The parts of a kubeconfig that a client needs, decoded to PEM.
struct Access {
  std::string ca_pem;
  std::string certificate_pem;
  std::string key_pem;  // secret
  std::string token;    // secret
  std::string host;
  uint16_t port = 0;
  std::string server_name;  // the name in the server's certificate, if it is not `host`
  std::string namespace_;
  std::string context;  // its name
};
// An empty context means the current one. The credentials must be embedded in the kubeconfig.
Result<Access> access_of(const std::string& kubeconfig, const std::string& context);
http::ClientOptions client_options(const Access& access);

// An empty text yields a kubeconfig without entries. Errors never quote the text.
Result<json::Value> parse_kubeconfig(const std::string& text);
// Adds or replaces the entry with this name. `kind` is "cluster", "user" or "context".
void set_entry(json::Value& config, const std::string& kind, const std::string& name,
               json::Value content);
// Makes the context `name` refer to the cluster `name` and to the user. Its other fields stay.
void set_context(json::Value& config, const std::string& name, const std::string& user);

// The address and the embedded credentials of the first cluster and user of a kubeconfig that a
// node has issued. Other fields could make kubectl run a program or send a file.
struct IssuedKubeconfig {
  std::string name;  // of the cluster
  json::Value cluster, user;
};
Result<IssuedKubeconfig> parse_issued_kubeconfig(const std::string& text);

}  // namespace shoal::client
