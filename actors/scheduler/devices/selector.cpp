#include "actors/scheduler/devices/offers.hpp"

#include "schema/base/sha256.hpp"
#include "schema/cel/evaluate.hpp"
#include "schema/cel/opaque.hpp"
#include "schema/kinds/resource/resource.hpp"

namespace shoal::scheduler {
namespace {

cel::Value cel_value_of(const resource::DeviceAttribute& attribute) {
  if (attribute.int_) return *attribute.int_;
  if (attribute.bool_) return *attribute.bool_;
  if (!attribute.version) return attribute.string.value_or("");
  static const auto convert = cel::Expression::parse("semver(text)");
  const cel::Variable text{"text", *attribute.version};
  return cel::Evaluation().run(*convert, {&text, 1});
}

cel::Value cel_value_of(const resource::DeviceCapacity& capacity) {
  return cel::opaque(capacity.value);
}

// A name without a domain belongs to the domain of the driver.
template <class T>
cel::Value by_domain(const api::StringMap<T>& values, const std::string& driver) {
  std::map<std::string, cel::Entries> domains;
  for (const auto& [name, value] : values) {
    const size_t slash = name.find('/');
    auto& domain = domains[slash == name.npos ? driver : name.substr(0, slash)];
    domain.emplace_back(name.substr(slash + 1), cel_value_of(value));
  }
  return cel::domain_map(cel::Entries(domains.begin(), domains.end()));
}

cel::Value cel_value_of(const resource::Device& device, const std::string& driver) {
  return cel::Entries{{"driver", driver},
                      {"attributes", by_domain(device.attributes, driver)},
                      {"capacity", by_domain(device.capacity, driver)},
                      {"allowMultipleAllocations", device.allowMultipleAllocations == true}};
}

}  // namespace

Selector::Selector(const std::string& text) : expression_(cel::Expression::parse(text)) {
  const auto hash = sha256(text);
  hash_.assign(hash.begin(), hash.end());
}

Result<bool> Selector::selects(const Slice& slice, size_t device, int64_t& budget) const {
  constexpr int8_t unknown = -1;
  SHOAL_TRY(expression_);
  const auto& spec = slice.object->spec;
  if (slice.selected.size() == cached_selectors_max && !slice.selected.contains(hash_))
    slice.selected.clear();
  auto& known = slice.selected.try_emplace(hash_, spec.devices.size(), unknown).first->second;
  if (--budget > 0 && known[device] != unknown) return known[device] == 1;
  slice.values.resize(spec.devices.size());
  auto& value = slice.values[device];
  if (!value) value = std::make_shared<cel::Value>(cel_value_of(spec.devices[device], spec.driver));
  const cel::Variable variable{"device", *value};
  cel::Evaluation evaluation;
  const cel::Value result = evaluation.run(*expression_, {&variable, 1}, budget);
  budget -= evaluation.cost();
  if (evaluation.exhausted()) return Status(Code::too_large, "the selectors are too expensive");
  if (result.is_error()) return Status(Code::invalid, "CEL runtime error: " + result.message());
  if (!result.is(cel::Value::Kind::boolean))
    return Status(Code::invalid, "a selector must evaluate to bool");
  known[device] = result.boolean();
  return result.boolean();
}

}  // namespace shoal::scheduler
