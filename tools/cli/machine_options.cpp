#include "tools/cli/machine_options.hpp"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "schema/base/files.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {
namespace {

constexpr size_t input_bytes_max = 1 << 18;
constexpr const char* lets_encrypt = "https://acme-v02.api.letsencrypt.org/directory";

bool is_email_address(const std::string& text) {
  const size_t at = text.find('@');
  return std::ranges::count(text, '@') == 1 && at > 0 && text.find('.', at + 2) != text.npos &&
         !text.ends_with('.') &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c < 127 && c != ','; });
}

Status read_acme(const Arguments& arguments, NewClusterOptions& cluster_options) {
  if (!arguments.has("acme-email")) {
    if (!arguments.has("acme-directory") && !arguments.has("acme-ca-file")) return {};
    return {Code::bad_request, "--acme-directory and --acme-ca-file need --acme-email"};
  }
  const std::string email = arguments.get("acme-email");
  if (!is_email_address(email))
    return {Code::bad_request, "--acme-email: '" + email + "' is not an email address"};
  const std::string directory =
      arguments.has("acme-directory") ? arguments.get("acme-directory") : lets_encrypt;
  if (!directory.starts_with("https://"))
    return {Code::bad_request, "--acme-directory must begin with https://"};
  json::Value data(
      json::Members{{"agree-to-terms", "true"}, {"directory", directory}, {"email", email}});
  if (arguments.has("acme-ca-file")) {
    SHOAL_ASSIGN(cluster_options.acme_authority, read_file_or_input(arguments.get("acme-ca-file")));
    if (cluster_options.acme_authority.find("-----BEGIN CERTIFICATE-----") == std::string::npos)
      return {Code::bad_request, "--acme-ca-file contains no certificate in the format PEM"};
    data.set("ca.crt", cluster_options.acme_authority);
  }
  cluster_options.acme_config = fmt::format(
      R"({{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"shoal-acme"}},"data":{}}})",
      json::print(data));
  return {};
}

void on_interruption(int number) {
  constexpr std::string_view text = "\nshoal: interrupted; repeat the command to finish the work\n";
  (void)!write(STDERR_FILENO, text.data(), text.size());
  signal(number, SIG_DFL);
  raise(number);
}

}  // namespace

std::vector<Option> with_node_options(std::vector<Option> own) {
  own.push_back(
      {"set", "NAME=VALUE", "a flag of shoald, such as max-pods=200; may be repeated", "", true});
  own.push_back({"skip-checks", "", "continue although `shoal doctor` finds errors"});
  own.push_back(output_option());
  return own;
}

std::vector<Option> with_new_cluster_options(std::vector<Option> own) {
  own.insert(
      own.begin(),
      {{"api-address", "IP|NAME",
        "a free address in the nodes' subnet, or a DNS name of all nodes, for the API and "
        "Ingresses"},
       {"acme-email", "ADDRESS", "get certificates by ACME, and agree to the terms of its server"},
       {"acme-directory", "URL", "the ACME server (default: Let's Encrypt)"},
       {"acme-ca-file", "FILE", "the authority of a private ACME server"},
       {"cluster-cidr", "RANGE", "the addresses of pods (default: a range that is free)"},
       {"service-cluster-ip-range", "RANGE", "those of Services (default: a range that is free)"},
       {"vxlan", "", "tunnel the traffic between pods, as networks that filter addresses need it"},
       {"encrypt", "",
        "encrypt all traffic between nodes (default: if they share no private network)"}});
  return with_node_options(std::move(own));
}

Result<NewClusterOptions> new_cluster_options_of(const Arguments& arguments) {
  NewClusterOptions cluster_options;
  for (const std::string name : {"cluster-cidr", "service-cluster-ip-range"}) {
    if (!arguments.has(name)) continue;
    if (!parse_ipv4_range(arguments.get(name)))
      return Status(Code::bad_request, fmt::format("--{}: '{}' is not a range such as 10.96.0.0/16",
                                                   name, arguments.get(name)));
    cluster_options.settings.push_back({name, arguments.get(name)});
  }
  for (const std::string name : {"vxlan", "encrypt"})
    if (arguments.has(name)) cluster_options.settings.push_back({name, "true"});
  if (arguments.has("api-address")) {
    SHOAL_ASSIGN(cluster_options.api_config, api::api_settings_json(arguments.get("api-address")));
  }
  SHOAL_TRY(read_acme(arguments, cluster_options));
  return cluster_options;
}

Result<install::Settings> node_settings_of(const Arguments& arguments) {
  if (arguments.has("output") && !arguments.json())
    return Status(Code::bad_request, "the only format of --output is json");
  install::Settings settings;
  for (const auto& text : arguments.all("set")) {
    SHOAL_ASSIGN(settings.emplace_back(), install::parse_setting(text));
  }
  return settings;
}

Result<std::string> read_file_or_input(const std::string& path) {
  std::string text =
      path == "-" ? std::string(input_bytes_max, 0) : read_file(path, input_bytes_max);
  if (path == "-") text.resize(std::fread(text.data(), 1, text.size(), stdin));  // may be a socket
  if (text.empty()) return Status(Code::bad_request, "'" + path + "' is empty or cannot be read");
  return text;
}

void explain_interruption() {
  for (const int number : {SIGINT, SIGTERM}) signal(number, on_interruption);
}

}  // namespace shoal::cli
