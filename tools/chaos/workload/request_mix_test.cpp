#include "tools/chaos/workload/request_mix.hpp"

#include <gtest/gtest.h>

#include <set>

namespace shoal::chaos {
namespace {

// A correct server, which tells the mix about each change.
struct ModelServer {
  RequestMix mix{"chaos", 1};
  std::map<std::string, std::optional<ApiObject>> objects;
  Revision revision;

  ApiEffect apply(const ApiRequest& request) {
    if (is_read(request.verb)) return {};
    auto& object = objects[request.name];
    const ApiEffect effect = effect_of(request, object, NamespaceState::active);
    if (!effect.writes) return effect;
    Change change{!effect.after, effect.after.value_or(object.value_or(ApiObject()))};
    change.object.revision.value = ++revision.value;
    if (!object) change.object.uid = "uid-" + std::to_string(revision.value);
    object = change.deleted ? std::nullopt : std::optional(change.object);
    mix.changed(change);
    return effect;
  }
};

TEST(RequestMix, lets_the_history_show_which_call_made_each_change) {
  ModelServer server;
  std::deque<std::pair<uint64_t, ApiRequest>> in_flight;
  for (uint64_t id = 1; id < 3000; ++id) {
    in_flight.emplace_back(id, id % 6 ? server.mix.next(id % 3, id, id * 30ms)
                                      : server.mix.next_short_lived(id / 6 % 3, id));
    if (in_flight.size() < 3) continue;
    const auto [sent, request] = in_flight.front();
    in_flight.pop_front();
    const ApiEffect effect = server.apply(request);
    if (request.verb == ApiVerb::remove) {
      ASSERT_TRUE(request.expected || !request.expected_uid.empty()) << print(request);
    } else if (effect.writes) {
      ASSERT_EQ(effect.after->data.at(writer_field), std::to_string(sent)) << print(request);
    }
  }
  EXPECT_GT(server.revision.value, 1000u);
}

TEST(RequestMix, provokes_every_kind_of_wrong_answer_from_a_stale_view) {
  ModelServer server;
  std::set<std::string> wrong;
  auto stale = server.objects;
  for (uint64_t id = 1; id < 1000; ++id) {
    if (id % 20 == 0) stale = server.objects;
    const auto request = server.mix.next(0, id, id * 30ms);
    const ApiEffect right = server.apply(request);
    if (is_read(request.verb) || request.dry_run) continue;
    const ApiEffect given = effect_of(request, stale[request.name], NamespaceState::active);
    if (!given.writes && given.status != right.status) wrong.insert(given.reason);
  }
  EXPECT_EQ(wrong, (std::set<std::string>{"", "AlreadyExists", "Conflict", "NotFound"}));
}

TEST(RequestMix, deletes_a_short_lived_object_at_once_through_another_lane) {
  ModelServer server;
  const auto create = server.mix.next_short_lived(0, 1);
  server.apply(create);
  EXPECT_NE(server.mix.next(0, 2, 0ms).name, create.name);
  EXPECT_EQ(server.mix.next(1, 3, 0ms).name, create.name);  // and gets no answer
  EXPECT_NE(server.mix.next(2, 4, 10ms).name, create.name);
  server.apply(server.mix.next(2, 5, 300ms));
  EXPECT_TRUE(server.apply(create).writes) << "a repeated create would take effect again";
}

}  // namespace
}  // namespace shoal::chaos
