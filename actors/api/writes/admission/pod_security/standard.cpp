#include "actors/api/writes/admission/pod_security/standard.hpp"

#include <charconv>
#include <optional>

#include "actors/api/writes/admission/pod_security/checks.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::pod_security {
namespace {

constexpr std::string_view level_names[] = {"privileged", "baseline", "restricted"};
constexpr std::string_view label_prefix = "pod-security.kubernetes.io/";

std::optional<Level> level_named(std::string_view name) {
  for (size_t i = 0; i < std::size(level_names); ++i)
    if (level_names[i] == name) return static_cast<Level>(i);
  return {};
}

// Reads "latest" or "v1.25".
std::optional<int> minor_version(std::string_view text) {
  if (text == "latest") return Standard::latest;
  if (!text.starts_with("v1.")) return {};
  const auto digits = text.substr(3);
  int minor = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), minor);
  const bool is_number = error == std::errc() && end == digits.data() + digits.size() &&
                         digits.front() != '-' && (digits.size() == 1 || digits.front() != '0');
  return is_number ? std::optional(minor) : std::nullopt;
}

class Reader {
 public:
  Reader(const api::StringMap<std::string>& labels, std::vector<Cause>& errors)
      : labels_(labels), errors_(errors) {}

  // Returns whether the level is stated. An invalid one becomes `otherwise`.
  bool read(std::string_view mode, Level otherwise, Standard& standard) {
    const std::string level_label = std::string(label_prefix) + std::string(mode);
    const std::string version_label = level_label + "-version";
    const auto* level = labels_.get(level_label);
    if (level) {
      const auto known = level_named(*level);
      standard.level = known.value_or(otherwise);
      if (!known) refuse(level_label, *level, "must be one of privileged, baseline, restricted");
    }
    if (const auto* version = labels_.get(version_label)) {
      const auto minor = minor_version(*version);
      standard.minor = minor.value_or(Standard::latest);
      if (!minor) refuse(version_label, *version, "must be \"latest\" or \"v1.x\"");
    }
    return level != nullptr;
  }
  bool states_version(std::string_view mode) const {
    return labels_.contains(std::string(label_prefix) + std::string(mode) + "-version");
  }

 private:
  void refuse(const std::string& label, const std::string& value, std::string_view why) {
    errors_.push_back(
        schema::invalid("metadata.labels[" + label + "]", schema::quoted(value), std::string(why)));
  }

  const api::StringMap<std::string>& labels_;
  std::vector<Cause>& errors_;
};

}  // namespace

std::string Standard::text() const {
  const std::string version = minor == latest ? "latest" : "v1." + std::to_string(minor);
  return std::string(level_names[static_cast<size_t>(level)]) + ":" + version;
}

// Without a level of its own, `warn` follows a valid level to enforce.
Policy policy_of(const api::StringMap<std::string>& labels, std::vector<Cause>& errors) {
  Policy policy;
  if (labels.empty()) return policy;
  Reader reader(labels, errors);
  const bool enforces = reader.read("enforce", Level::restricted, policy.enforce);
  const auto* enforced = labels.get(std::string(label_prefix) + "enforce");
  const bool is_valid = enforces && level_named(*enforced);
  reader.read("audit", Level::privileged, policy.audit);
  const bool warns = reader.read("warn", Level::privileged, policy.warn);
  if (!warns && is_valid && policy.enforce.level > policy.warn.level) {
    policy.warn.level = policy.enforce.level;
    if (!reader.states_version("warn")) policy.warn.minor = policy.enforce.minor;
  }
  return policy;
}

std::vector<Violation> violations(const Standard& standard, const meta::ObjectMeta& metadata,
                                  const core::PodSpec& spec) {
  std::vector<Violation> found;
  if (standard.level == Level::privileged) return found;
  const bool restricts = standard.level == Level::restricted;
  const Pod pod{metadata, spec, standard.minor};
  for (const auto& check : baseline_checks()) {
    const bool is_replaced =
        restricts && check.replaced_since && standard.minor >= *check.replaced_since;
    if (standard.minor < check.since || is_replaced) continue;
    if (auto violation = check.run(pod)) found.push_back(std::move(*violation));
  }
  if (!restricts) return found;
  for (const auto& check : restricted_checks()) {
    if (standard.minor < check.since) continue;
    if (auto violation = check.run(pod)) found.push_back(std::move(*violation));
  }
  return found;
}

std::string text_of(const std::vector<Violation>& violations) {
  std::string text;
  for (const auto& [reason, detail] : violations) {
    if (!text.empty()) text += ", ";
    text += reason;
    if (!detail.empty()) text += " (" + detail + ")";
  }
  return text;
}

}  // namespace shoal::pod_security
