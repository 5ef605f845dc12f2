#include "actors/api/rest/disk_space.hpp"

#include <gtest/gtest.h>

#include "schema/kinds/kinds.hpp"

namespace shoal::api {
namespace {

Call call_of(Verb verb, std::string_view plural) {
  Call call;
  call.target.verb = verb;
  for (const auto& kind : kinds())
    if (kind.plural == plural) call.kind = &kind;
  return call;
}

TEST(DiskSpaceCheck, creates_are_refused_and_deletes_and_status_updates_pass) {
  const objects::View view(store::Snapshot(), std::make_shared<objects::Cache>());
  const std::string low = "This node is low on disk space (1 MiB free)", enough;
  for (const auto verb : {Verb::create, Verb::update, Verb::patch}) {
    auto call = call_of(verb, "configmaps");
    EXPECT_EQ(check_disk_space(call, low, view).ok(), verb != Verb::create)
        << "it removes a finalizer";
    call.body = Bytes::copy(std::string(small_update_bytes + 1, 'x'));
    EXPECT_EQ(check_disk_space(call, low, view).code(), Code::too_many_requests);
    EXPECT_GT(check_disk_space(call, low, view).details().retry_after_s, 0);
    EXPECT_EQ(check_disk_space(call, low, view).message(),
              "This node is low on disk space (1 MiB free). Creating objects is refused until "
              "space is freed; deleting objects works.");
    EXPECT_TRUE(check_disk_space(call, enough, view).ok());
    EXPECT_TRUE(check_disk_space(call_of(verb, "leases"), low, view).ok());
  }
  EXPECT_TRUE(check_disk_space(call_of(Verb::remove, "configmaps"), low, view).ok());
  EXPECT_TRUE(check_disk_space(call_of(Verb::remove_collection, "configmaps"), low, view).ok());
  auto eviction = call_of(Verb::create, "pods");
  ASSERT_FALSE(eviction.kind->subresources.empty());
  eviction.subresource = &eviction.kind->subresources[0];
  EXPECT_TRUE(check_disk_space(eviction, low, view).ok());
}

}  // namespace
}  // namespace shoal::api
