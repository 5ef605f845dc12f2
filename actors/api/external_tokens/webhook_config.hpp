#pragma once
// Reads the configuration of the token webhook, which has the format of a kubeconfig.

#include <functional>
#include <string>
#include <string_view>

#include "actors/net/tls/certificate.hpp"
#include "schema/base/result.hpp"

namespace shoal::api {

struct WebhookServer {
  std::string url;          // https
  std::string ca_pem;       // empty: the authorities of this machine
  std::string server_name;  // that the certificate must contain, if it is not the host of the URL
  bool insecure = false;
  tls::KeyPair certificate;  // that shoald presents; may be empty
  std::string bearer_token;  // may be empty
};

// `read_file` returns the content of a file that the text names.
Result<WebhookServer> read_webhook_config(
    std::string_view text, const std::function<Result<std::string>(const std::string&)>& read_file);

}  // namespace shoal::api
