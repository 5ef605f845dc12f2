#include "tools/chaos/workload/request_mix.hpp"

#include <fmt/format.h>

namespace shoal::chaos {
namespace {

constexpr uint64_t shared_names = 4;
// A lane takes turns with its names, so that a node that lags still believes the next one is free.
constexpr uint64_t short_lived_names = 4;
constexpr std::string_view shared_prefix = "map-", short_lived_prefix = "once-";
// The first client that tries to delete an object may be using a node that does not answer.
constexpr Duration delete_again_after = 200ms;

}  // namespace

std::string RequestMix::any_shared_name() {
  return fmt::format("{}{}", shared_prefix, random_.below(shared_names));
}

ApiRequest RequestMix::next(size_t lane, uint64_t id, Duration now) {
  const std::optional<ApiRequest> deletion = delete_short_lived(lane, now);
  if (deletion) return *deletion;

  const std::string name = any_shared_name();
  if (one_in(4)) return read(name);

  ApiRequest request = change(name, id);
  request.dry_run = one_in(12);

  // A change of the color moves the object into or out of a watch. A request that repeats an
  // earlier version must not have one.
  const auto writer = request.data.find(writer_field);
  const bool writes_new_version =
      writer != request.data.end() && writer->second == std::to_string(id);
  if (writes_new_version && !one_in(2)) request.color = one_in(2) ? "blue" : "red";
  return request;
}

ApiRequest RequestMix::next_read() {
  ApiRequest request = read(any_shared_name());
  request.at_least.reset();  // a node that lags would make it wait
  return request;
}

ApiRequest RequestMix::next_short_lived(size_t lane, uint64_t id) {
  const auto turn = short_lived_[lane] % short_lived_names;
  ++short_lived_[lane];
  return write(ApiVerb::create, fmt::format("{}{}-{}", short_lived_prefix, lane, turn), id);
}

ApiRequest RequestMix::list() const {
  return {.verb = ApiVerb::list, .namespace_ = namespace_};
}

ApiRequest RequestMix::marker(uint64_t id) const {
  auto request = write(ApiVerb::create, fmt::format("marker-{}", id), id);
  request.color = "red";  // so that every watch receives it
  return request;
}

void RequestMix::listed(const std::vector<ApiObject>& state) {
  known_.clear();
  for (const auto& object : state) changed({.object = object});
}

void RequestMix::changed(const Change& change) {
  const auto& name = change.object.name;
  newest_ = std::max(newest_, change.object.revision);
  if (!name.starts_with(shared_prefix) && !name.starts_with(short_lived_prefix)) return;
  Known& known = known_[name];
  if (known.current) known.previous = known.current;
  known.current = change.deleted ? std::nullopt : std::optional(change.object);
  known.delete_after = 0s;
}

ApiRequest RequestMix::write(ApiVerb verb, const std::string& name, uint64_t id) const {
  ApiRequest request{.verb = verb, .namespace_ = namespace_, .name = name};
  if (verb != ApiVerb::remove) request.data[writer_field] = std::to_string(id);
  return request;
}

// This update changes nothing: either the object still has this version, or it is refused.
ApiRequest RequestMix::repeat(const ApiObject& version) const {
  return {.verb = ApiVerb::update,
          .namespace_ = namespace_,
          .name = version.name,
          .color = version.color,
          .data = version.data,
          .expected = version.revision};
}

std::optional<ApiRequest> RequestMix::delete_short_lived(size_t lane, Duration now) {
  const auto own = fmt::format("{}{}-", short_lived_prefix, lane);
  for (auto& [name, known] : known_) {
    if (!name.starts_with(short_lived_prefix) || name.starts_with(own)) continue;
    if (!known.current || now < known.delete_after) continue;
    known.delete_after = now + delete_again_after;
    auto request = write(ApiVerb::remove, name, /*id=*/0);
    request.expected = known.current->revision;
    return request;
  }
  return std::nullopt;
}

ApiRequest RequestMix::read(const std::string& name) {
  ApiRequest request = list();
  if (!one_in(3)) {
    request.verb = ApiVerb::get;
    request.name = name;
  } else if (one_in(3)) {
    request.color = "red";
  }
  if (one_in(5)) request.at_least = newest_;
  return request;
}

ApiRequest RequestMix::change(const std::string& name, uint64_t id) {
  const Known& known = known_[name];
  // Of 15 changes, 2 repeat the previous version, 1 creates and 1 repeats the current version.
  const auto dice = random_.below(15);
  if (dice < 2 && known.previous) return repeat(*known.previous);
  if (!known.current || dice == 2) return write(ApiVerb::create, name, id);
  if (dice == 3) return repeat(*known.current);

  // 5 update and 3 patch, mostly with a precondition.
  if (dice < 12) {
    ApiRequest request = write(dice < 9 ? ApiVerb::update : ApiVerb::patch, name, id);
    if (!one_in(3)) request.expected = known.current->revision;
    return request;
  }

  // 3 delete, always with a precondition, by which the history finds the call.
  ApiRequest request = write(ApiVerb::remove, name, id);
  if (one_in(2))
    request.expected = known.current->revision;
  else
    request.expected_uid = known.current->uid;
  return request;
}

}  // namespace shoal::chaos
