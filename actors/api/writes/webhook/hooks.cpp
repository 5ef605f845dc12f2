#include "actors/api/writes/webhook/hooks.hpp"

#include "schema/kinds/common/meta.hpp"
#include "storage/objects/key.hpp"

namespace shoal::webhook {
namespace {

using admissionregistration::MutatingWebhook;
using admissionregistration::MutatingWebhookConfiguration;
using admissionregistration::ValidatingWebhook;
using admissionregistration::ValidatingWebhookConfiguration;

constexpr int32_t default_timeout_s = 10;

// The API refuses selectors that are not valid, so an error means that the selector is empty.
schema::LabelSelector selector_of(const schema::Boxed<meta::LabelSelector>& selector) {
  if (!selector) return {};
  auto result = schema::label_selector_of(*selector);
  return result.ok() ? std::move(*result) : schema::LabelSelector();
}

template <class Webhook>
Hook hook_of(const std::string& configuration, const Webhook& webhook) {
  Hook hook;
  hook.id = configuration + "/" + webhook.name;
  hook.name = webhook.name;
  hook.address = address_of(webhook.clientConfig);
  hook.timeout_s = webhook.timeoutSeconds.value_or(default_timeout_s);
  hook.rules = webhook.rules;
  hook.equivalent = webhook.matchPolicy != "Exact";
  hook.ignores_failures = webhook.failurePolicy == "Ignore";
  hook.allows_dry_run = webhook.sideEffects == "None" || webhook.sideEffects == "NoneOnDryRun";
  hook.review = known_version(webhook.admissionReviewVersions);
  hook.namespaces = selector_of(webhook.namespaceSelector);
  hook.objects = selector_of(webhook.objectSelector);
  for (const auto& condition : webhook.matchConditions)
    hook.conditions.push_back({condition.expression, cel::Expression::parse(condition.expression)});
  return hook;
}

std::vector<store::ObjectPtr> configurations_in(const objects::View& view) {
  std::vector<store::ObjectPtr> found;
  const auto keep = [&](const store::ObjectPtr& object) {
    found.push_back(object);
    return true;
  };
  static const std::string prefixes[] = {
      objects::prefix_of(objects::View::kind_of<MutatingWebhookConfiguration>(), {}),
      objects::prefix_of(objects::View::kind_of<ValidatingWebhookConfiguration>(), {})};
  for (const auto& prefix : prefixes) view.snapshot().scan(prefix, {}, keep);
  return found;
}

}  // namespace

Hooks hooks_of(const objects::View& view) {
  Hooks hooks;
  for (const auto& configuration : view.list<MutatingWebhookConfiguration>(""))
    for (const auto& webhook : configuration->webhooks) {
      hooks.mutating.push_back(hook_of(configuration->metadata.name, webhook));
      hooks.mutating.back().reinvoked = webhook.reinvocationPolicy == "IfNeeded";
    }
  for (const auto& configuration : view.list<ValidatingWebhookConfiguration>(""))
    for (const auto& webhook : configuration->webhooks)
      hooks.validating.push_back(hook_of(configuration->metadata.name, webhook));
  return hooks;
}

std::shared_ptr<const Hooks> HookTable::at(const objects::View& view) {
  Lock lock(mutex_);
  if (hooks_ && at_ == view.revision()) return hooks_;
  auto configurations = configurations_in(view);
  if (!hooks_ || configurations != made_from_) {
    hooks_ = std::make_shared<const Hooks>(hooks_of(view));
    made_from_ = std::move(configurations);
  }
  at_ = view.revision();
  return hooks_;
}

}  // namespace shoal::webhook
