#include "actors/controllers/token_secret/token_secret.hpp"

#include "actors/api/access/auth/tokens.hpp"
#include "actors/controllers/service_account/service_account.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view token_type = "kubernetes.io/service-account-token";
constexpr std::string_view account_name = "kubernetes.io/service-account.name";
constexpr std::string_view account_uid = "kubernetes.io/service-account.uid";
constexpr std::string_view certificate_namespace = "kube-system";

std::string annotation(const core::Secret& secret, std::string_view name) {
  const auto* value = secret.metadata.annotations.get(name);
  return value ? *value : std::string();
}

// Adds the Secrets with tokens of an account, or of all accounts if `account` is empty.
void push_secrets(const objects::View& view, const std::string& namespace_,
                  const std::string& account, std::vector<ObjectName>& out) {
  const auto& kind = objects::View::kind_of<core::Secret>();
  view.each(kind, namespace_, [&](const objects::BoxPtr& box) {
    const auto& secret = box->as<core::Secret>();
    if (secret.type == token_type &&
        (account.empty() || annotation(secret, account_name) == account))
      out.push_back({&kind, secret.metadata.namespace_, secret.metadata.name});
    return true;
  });
}

void enqueue_secrets_of_account(const ObjectChange& seen, const objects::View& view,
                                std::vector<ObjectName>& out) {
  const auto& metadata = seen.metadata();
  push_secrets(view, metadata.namespace_, metadata.name, out);
}

void enqueue_secrets_for_certificate(const ObjectChange& seen, const objects::View& view,
                                     std::vector<ObjectName>& out) {
  const auto& metadata = seen.metadata();
  if (metadata.name == root_certificate_name && metadata.namespace_ == certificate_namespace)
    push_secrets(view, "", "", out);
}

bool has(const core::Secret& secret, std::string_view key) {
  const auto* value = secret.data.get(key);
  return value && !value->empty();
}

// Whether the cluster has issued the token with a key that it has retired since.
bool has_retired_token(const core::Secret& secret, const api::Tokens& tokens) {
  return tokens.verify &&
         tokens.verify(*secret.data.get("token")).status().code() == Code::unauthorized;
}

// Adds what the Secret lacks. After a rotation of the cluster's keys, which always changes the
// certificate, it replaces the certificate and the token.
void fill(core::Secret& secret, const TokenSecretController::Observed& observed,
          const api::Tokens* tokens) {
  const auto& account = *observed.account;
  const auto* pem =
      observed.certificate ? observed.certificate->data.get(root_certificate_key) : nullptr;
  if (pem && !pem->empty()) secret.data[root_certificate_key] = *pem;
  if (!has(secret, "namespace")) secret.data["namespace"] = secret.metadata.namespace_;
  if (tokens && (!has(secret, "token") || has_retired_token(secret, *tokens))) {
    auto token = api::issue_secret_token(*tokens, account, secret.metadata.name);
    if (token.ok()) secret.data["token"] = std::move(*token);
  }
  if (secret.data == observed.secret->data) return;
  secret.metadata.annotations[account_name] = account.metadata.name;
  secret.metadata.annotations[account_uid] = account.metadata.uid;
}

}  // namespace

std::vector<Watch> TokenSecretController::watches() {
  return {watch<core::ServiceAccount>(enqueue_secrets_of_account),
          watch<core::ConfigMap>(enqueue_secrets_for_certificate)};
}

TokenSecretController::Observed TokenSecretController::observe(const objects::View& view,
                                                               const ObjectName& object) {
  auto secret = view.get<core::Secret>(object.namespace_, object.name);
  if (!secret || secret->type != token_type || !secret->metadata.deletionTimestamp.is_zero())
    return {};
  auto account =
      view.get<core::ServiceAccount>(object.namespace_, annotation(*secret, account_name));
  const std::string uid = annotation(*secret, account_uid);
  if (account && !uid.empty() && uid != account->metadata.uid) account = {};
  return {std::move(secret), std::move(account),
          view.get<core::ConfigMap>(certificate_namespace, root_certificate_name)};
}

objects::Plan TokenSecretController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (!observed.secret) return plan;
  if (!observed.account) {
    plan.units.push_back(objects::unit_of(objects::remove_of(*observed.secret),
                                          "the service account of the token does not exist"));
    return plan;
  }
  core::Secret secret = *observed.secret;
  fill(secret, observed, inputs.tokens);
  if (secret.data == observed.secret->data) return plan;
  plan.units.push_back(
      objects::unit_of(objects::update_of(std::move(secret)), "the token of a service account"));
  return plan;
}

}  // namespace shoal::controllers
