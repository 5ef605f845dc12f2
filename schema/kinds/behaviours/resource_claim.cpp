#include "schema/cel/check.hpp"
#include "schema/kinds/cells.hpp"
#include "schema/kinds/resource.hpp"
#include "schema/kinds/rules_of.hpp"
#include "schema/walk/validate.hpp"

namespace shoal {
namespace {

template <class Request>
void default_device_count(Request& request) {
  if (request.allocationMode.empty()) request.allocationMode = "ExactCount";
  if (request.allocationMode == "ExactCount" && request.count == 0) request.count = 1;
}

template <class Request>
void validate_device_count(const Request& request, const std::string& path, Faults& faults) {
  const bool all = request.allocationMode == "All";
  if (all ? request.count != 0 : request.count < 0)
    faults.push_back(schema::invalid(
        path + ".count", std::to_string(request.count),
        all ? "must not be specified when allocationMode is 'All'" : "must be greater than zero"));
}

void validate_device_selector(const resource::DeviceSelector& selector, const std::string& path,
                              Faults& faults) {
  constexpr size_t expression_bytes_max = 10 << 10;
  static constexpr cel::Declaration variables[] = {{"device"}};
  if (!selector.cel) return faults.push_back(schema::required(path + ".cel"));
  const std::string& text = selector.cel->expression;
  const std::string place = path + ".cel.expression";
  if (text.size() > expression_bytes_max)
    return faults.push_back(schema::too_long(place, expression_bytes_max));
  const auto parsed = cel::Expression::parse(text);
  const std::string wrong = parsed.ok() ? cel::check(*parsed, variables, cel::Wanted::boolean)
                                        : parsed.status().message();
  if (!wrong.empty() && !text.empty())
    faults.push_back(schema::invalid(place, schema::quoted(text), "compilation failed: " + wrong));
}

// An allocation can only be made and given up.
void validate_allocation_kept(const schema::Box& next, const schema::Box& old, Faults& faults) {
  const auto& allocation = next.as<resource::ResourceClaim>().status.allocation;
  const auto& before = old.as<resource::ResourceClaim>().status.allocation;
  if (allocation && before && *allocation != *before)
    faults.push_back(
        schema::invalid("status.allocation", "null", "field cannot be modified once set"));
}

void write_claim_state(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& claim = object.as<resource::ResourceClaim>();
  std::vector<std::string> words;
  if (!claim.metadata.deletionTimestamp.is_zero()) words.emplace_back("deleted");
  if (!claim.status.allocation && words.empty()) words.emplace_back("pending");
  if (claim.status.allocation) words.emplace_back("allocated");
  if (!claim.status.reservedFor.empty()) words.emplace_back("reserved");
  out.text(joined(words));
}

const schema::Rules resource_claim_rules[] = {
    rules_of<resource::ExactDeviceRequest, default_device_count<resource::ExactDeviceRequest>,
             validate_device_count<resource::ExactDeviceRequest>>(),
    rules_of<resource::DeviceSubRequest, default_device_count<resource::DeviceSubRequest>,
             validate_device_count<resource::DeviceSubRequest>>(),
    rules_of<resource::DeviceSelector, nullptr, validate_device_selector>()};
const Cell resource_claim_cells[] = {{"State", write_claim_state}};

}  // namespace

const Behaviour resource::ResourceClaim::behaviour{.rules = resource_claim_rules,
                                                   .validate_status = validate_allocation_kept,
                                                   .cells = resource_claim_cells};

}  // namespace shoal
