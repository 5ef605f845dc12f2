#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/resource_names.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {
namespace {

void validate_whole_pages(const std::string& name, const api::Quantity& amount,
                          const std::string& path, FieldErrors& errors) {
  constexpr std::string_view prefix = "hugepages-";
  if (!name.starts_with(prefix)) return;
  const auto page = api::Quantity::parse(std::string_view(name).substr(prefix.size()));
  if (page.ok() && page->milli_value() > 0 && amount.milli_value() % page->milli_value() == 0)
    return;
  errors.push_back(
      schema::invalid(key_path(path, name), schema::quoted(amount.to_string()),
                      amount.to_string() + " is not positive integer multiple of " + name));
}

void compare_with_limit(const std::string& name, const api::Quantity& request,
                        const Amounts& limits, const std::string& path, FieldErrors& errors) {
  const api::Quantity* limit = limits.get(name);
  const bool exact = !may_be_overcommitted(name);
  if (limit == nullptr) {
    if (exact)
      errors.push_back(
          schema::required(path + ".limits", "Limit must be set for non overcommitable resources"));
    return;
  }
  const std::string shown = schema::quoted(request.to_string());
  const std::string bound = name + " limit of " + limit->to_string();
  if (exact && request != *limit)
    errors.push_back(schema::invalid(path + ".requests", shown, "must be equal to " + bound));
  else if (request > *limit)
    errors.push_back(
        schema::invalid(path + ".requests", shown, "must be less than or equal to " + bound));
}

}  // namespace

void validate_amounts(const Amounts& amounts, const std::string& path, FieldErrors& errors) {
  for (const auto& [name, amount] : amounts)
    validate_resource_amount(name, amount, path + "." + name, errors);
}

void validate_resources(const core::ResourceRequirements& resources, const std::string& path,
                        FieldErrors& errors) {
  const bool of_pod = path.ends_with("spec.resources");
  const ResourceUse use = of_pod ? ResourceUse::pod : ResourceUse::container;
  bool huge = false, base = false;
  const auto note = [&](const std::string& name) {
    huge |= name.starts_with("hugepages-");
    base |= name == "cpu" || name == "memory";
  };
  for (const auto& [name, limit] : resources.limits) {
    validate_resource_name(name, use, key_path(path + ".limits", name), errors);
    validate_resource_amount(name, limit, key_path(path + ".limits", name), errors);
    validate_whole_pages(name, limit, path + ".limits", errors);
    note(name);
  }
  for (const auto& [name, request] : resources.requests) {
    validate_resource_name(name, use, key_path(path + ".requests", name), errors);
    validate_resource_amount(name, request, key_path(path + ".requests", name), errors);
    compare_with_limit(name, request, resources.limits, path, errors);
    validate_whole_pages(name, request, path + ".requests", errors);
    note(name);
  }
  if (huge && !base) errors.push_back(schema::forbidden(path, "HugePages require cpu or memory"));
}

}  // namespace shoal
