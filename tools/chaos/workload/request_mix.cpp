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

ApiRequest RequestMix::next(size_t lane, uint64_t id, Duration now) {
  if (auto request = delete_short_lived(lane, now)) return *request;
  const auto name = fmt::format("{}{}", shared_prefix, random_.below(shared_names));
  if (random_.below(4) == 0) return read(name);
  auto request = change(name, id);
  request.dry_run = random_.below(12) == 0;
  if (request.data.contains(writer_field) && request.data[writer_field] == std::to_string(id) &&
      random_.below(2))
    request.color = random_.below(2) ? "red" : "blue";
  return request;
}

ApiRequest RequestMix::next_read() {
  ApiRequest request = read(fmt::format("{}{}", shared_prefix, random_.below(shared_names)));
  request.at_least.reset();  // a node that lags would make it wait
  return request;
}

ApiRequest RequestMix::next_short_lived(size_t lane, uint64_t id) {
  const auto turn = short_lived_[lane]++ % short_lived_names;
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
  for (const auto& object : state) changed({false, object});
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
    auto request = write(ApiVerb::remove, name, 0);
    request.expected = known.current->revision;
    return request;
  }
  return std::nullopt;
}

ApiRequest RequestMix::read(const std::string& name) {
  ApiRequest request = list();
  if (random_.below(3) != 0) {
    request.verb = ApiVerb::get;
    request.name = name;
  } else if (random_.below(3) == 0) {
    request.color = "red";
  }
  if (random_.below(5) == 0) request.at_least = newest_;
  return request;
}

ApiRequest RequestMix::change(const std::string& name, uint64_t id) {
  const Known& known = known_[name];
  const auto dice = random_.below(15);
  if (dice < 2 && known.previous) return repeat(*known.previous);
  if (!known.current || dice == 2) return write(ApiVerb::create, name, id);
  if (dice == 3) return repeat(*known.current);
  const ApiVerb verb = dice < 9 ? ApiVerb::update : dice < 12 ? ApiVerb::patch : ApiVerb::remove;
  auto request = write(verb, name, id);
  if (verb == ApiVerb::remove && random_.below(2)) {
    request.expected_uid = known.current->uid;
  } else if (verb == ApiVerb::remove || random_.below(3) != 0) {
    request.expected = known.current->revision;
  }
  return request;
}

}  // namespace shoal::chaos
