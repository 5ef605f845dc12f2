#include "node/agent/lifecycle/variables.hpp"

#include <algorithm>

namespace shoal::agent {

Variables::Variables(runtime::Pairs variables) : pairs_(std::move(variables)) {
  for (size_t i = 0; i < pairs_.size(); ++i) places_[pairs_[i].first] = i;
}

const std::string* Variables::find(std::string_view name) const {
  const auto place = places_.find(name);
  return place == places_.end() ? nullptr : &pairs_[place->second].second;
}

void Variables::put(const std::string& name, std::string value) {
  constexpr size_t bytes_per_variable = 64;
  if (!spend(bytes_per_variable + name.size() + value.size())) return;
  const auto [place, added] = places_.try_emplace(name, pairs_.size());
  if (added) pairs_.emplace_back(name, "");
  pairs_[place->second].second = std::move(value);
}

std::string Variables::expand(std::string_view text) {
  if (!spend(text.size())) return {};
  const size_t last_close = text.rfind(')');
  std::string out;
  for (size_t at = 0; at < text.size();) {
    const size_t dollar = std::min(text.find('$', at), text.size());
    out += text.substr(at, dollar - at);
    if (dollar == text.size()) break;
    const std::string_view rest = text.substr(dollar);
    if (!rest.starts_with("$(") || last_close == text.npos || last_close < dollar) {
      out += '$';
      at = dollar + (rest.starts_with("$$") ? 2 : 1);
      continue;
    }
    const std::string_view reference = rest.substr(0, rest.find(')') + 1);
    const std::string* value = find(reference.substr(2, reference.size() - 3));
    if (value && !spend(value->size())) return {};
    out += value ? std::string_view(*value) : reference;
    at = dollar + reference.size();
  }
  return out;
}

std::optional<std::string> Variables::first_without_value(std::string_view text) const {
  for (size_t at = text.find('$'); at != text.npos; at = text.find('$', at + 2)) {
    if (!text.substr(at).starts_with("$(")) continue;
    const size_t close = text.find(')', at);
    if (close == text.npos) break;
    const std::string_view name = text.substr(at + 2, close - at - 2);
    if (const auto* value = find(name); !value || value->empty()) return std::string(name);
  }
  return std::nullopt;
}

Status Variables::status() const {
  if (spent_bytes_ <= bytes_max) return {};
  return {Code::invalid,
          "the environment or the command of the container is too large; put large values into a "
          "volume, or set enableServiceLinks to false if the namespace has many Services"};
}

}  // namespace shoal::agent
