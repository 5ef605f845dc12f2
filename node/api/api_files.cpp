#include "node/api/api_files.hpp"

#include <algorithm>
#include <filesystem>

#include "actors/api/audit/log/audit_log.hpp"
#include "actors/api/external_tokens/token_providers.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/scheduler/config/config.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::api {
namespace {

constexpr uint64_t megabyte = 1024 * 1024;  // as for kube-apiserver

Status wrong_file(std::string_view flag, const std::string& path, const Status& why) {
  return {why.code(), "--" + std::string(flag) + ": " + path + ": " + why.message()};
}

Result<std::string> read_setting(std::string_view flag, const std::string& path) {
  auto text = tls::read_private_file(path, tls::Readers::everybody);
  if (text.ok()) return text;
  return Status(text.status().code(), "--" + std::string(flag) + ": " + text.status().message());
}

// `own` are the issuers of this cluster. A provider must not have their names. Otherwise, it would
// accept tokens that the cluster refuses, such as those of deleted pods.
Result<std::vector<std::unique_ptr<OidcProvider>>> open_issuers(const std::string& path,
                                                                const std::vector<std::string>& own,
                                                                const Clock& clock,
                                                                BlockingPool& pool) {
  constexpr std::string_view flag = "authentication-config";
  std::vector<std::unique_ptr<OidcProvider>> issuers;
  if (path.empty()) return issuers;
  SHOAL_ASSIGN(const std::string text, read_setting(flag, path));
  auto all = read_authentication_config(text);
  if (!all.ok()) return wrong_file(flag, path, all.status());
  for (auto& one : *all) {
    const std::string issuer = one.issuer;
    if (std::ranges::find(own, issuer) != own.end())
      return wrong_file(flag, path, {Code::invalid, issuer + " is the issuer of this cluster"});
    issuers.push_back(std::make_unique<OidcProvider>(OidcProvider::Setup{
        .settings = std::move(one),
        .clock = &clock,
        .fetch = fetch_keys,
        .worker = make_serial_executor(pool, "oidc-keys"),
        .on_failed = [issuer](const std::string& why) {
          log_warning("oidc_keys_failed", {{"issuer", issuer}, {"reason", why}});
        }}));
  }
  return issuers;
}

Result<std::unique_ptr<TokenWebhook>> open_webhook(const std::string& path,
                                                   const std::vector<std::string>& audiences,
                                                   const Clock& clock,
                                                   std::shared_ptr<IoLoop> loop) {
  if (path.empty()) return std::unique_ptr<TokenWebhook>();
  constexpr std::string_view flag = "authentication-token-webhook-config-file";
  SHOAL_ASSIGN(const std::string text, read_setting(flag, path));
  const auto folder = std::filesystem::path(path).parent_path();
  auto server = read_webhook_config(text, [&](const std::string& name) {
    return tls::read_private_file((folder / name).string(), tls::Readers::everybody);
  });
  if (!server.ok()) return wrong_file(flag, path, server.status());
  auto webhook = TokenWebhook::create(
      {.server = std::move(*server),
       .audiences = audiences,
       .clock = &clock,
       .on_failed =
           [](const std::string& why) { log_warning("token_webhook_failed", {{"reason", why}}); },
       .loop = std::move(loop)});
  if (!webhook.ok()) return wrong_file(flag, path, webhook.status());
  return webhook;
}

}  // namespace

Result<std::shared_ptr<ExternalTokens>> open_external_tokens(const options::Options& options,
                                                             const Tokens& own, const Clock& clock,
                                                             BlockingPool& pool,
                                                             std::shared_ptr<IoLoop> webhook_loop) {
  SHOAL_ASSIGN(auto issuers, open_issuers(options.authentication_config, own.issuers, clock, pool));
  SHOAL_ASSIGN(auto webhook, open_webhook(options.token_webhook_config_file, own.audiences, clock,
                                          std::move(webhook_loop)));
  if (issuers.empty() && !webhook) return std::shared_ptr<ExternalTokens>();
  return std::shared_ptr<ExternalTokens>(
      std::make_shared<TokenProviders>(std::move(issuers), std::move(webhook)));
}

Result<std::shared_ptr<const scheduler::Profiles>> open_profiles(const options::Options& options) {
  constexpr std::string_view flag = "scheduler-config";
  if (options.scheduler_config.empty()) return std::shared_ptr<const scheduler::Profiles>();
  SHOAL_ASSIGN(const std::string text, read_setting(flag, options.scheduler_config));
  auto profiles = scheduler::read_profiles(text);
  if (!profiles.ok()) return wrong_file(flag, options.scheduler_config, profiles.status());
  return profiles;
}

Result<std::shared_ptr<api::AuditLog>> open_audit_log(const options::Options& options,
                                                      const Clock& clock,
                                                      metrics::Registry& metrics) {
  if (options.audit_policy_file.empty()) return std::shared_ptr<api::AuditLog>();
  SHOAL_ASSIGN(const std::string text,
               read_setting("audit-policy-file", options.audit_policy_file));
  auto policy = AuditPolicy::read(text);
  if (!policy.ok())
    return wrong_file("audit-policy-file", options.audit_policy_file, policy.status());
  auto log = api::AuditLog::open(
      {.policy = std::move(*policy),
       .file = {.path = options.audit_log_path,
                .max_bytes = options.audit_log_max_size_mb * megabyte,
                .max_backups = options.audit_log_max_backups,
                .max_age = std::chrono::hours(24) * options.audit_log_max_age_days},
       .clock = &clock,
       .metrics = &metrics,
       .on_failed = [](const std::string& why) {
         log_error("audit_log_failed", {{"reason", why}});
       }});
  if (!log.ok()) return wrong_file("audit-log-path", options.audit_log_path, log.status());
  return log;
}

}  // namespace shoal::api
