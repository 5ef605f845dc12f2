#include "schema/kinds/common/size_limits.hpp"

#include <gtest/gtest.h>

#include <set>

#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal {
namespace {

void collect_fields(const schema::Struct& type, std::set<std::string>& names) {
  for (const schema::Field& field : type.fields)
    if (names.insert(std::string(type.name) + "." + std::string(field.name)).second &&
        field.structure)
      collect_fields(*field.structure, names);
}

TEST(SizeLimits, name_fields_that_exist) {
  std::set<std::string> names;
  for (const schema::Kind& kind : kinds()) collect_fields(*kind.structure, names);
  for (const auto& [type, field, items_max] : field_limits())
    EXPECT_TRUE(names.contains(std::string(type) + "." + std::string(field))) << field;
}

TEST(SizeLimits, apply_to_the_sum_of_a_field_in_an_object) {
  core::Pod pod;
  pod.spec.containers.resize(2);
  for (auto& container : pod.spec.containers) container.ports.resize(2048);
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod), Status());
  pod.spec.containers[1].ports.emplace_back();
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod).message(),
            "Request entity too large: spec.containers.ports: shoal allows at most 4096 items of "
            "this field in one object");
}

TEST(SizeLimits, bound_the_objects_that_variables_name) {
  core::Pod pod;
  auto& variables = pod.spec.containers.emplace_back().env;
  for (int i = 0; i < 4096; ++i)
    variables.emplace_back().valueFrom.emplace().secretKeyRef.emplace();
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod), Status());
  pod.spec.initContainers.emplace_back().env.push_back(variables[0]);
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod).code(), Code::too_large);
}

TEST(SizeLimits, allow_the_trust_bundles_of_the_conformance_suite) {
  core::Pod pod;
  auto& sources = pod.spec.volumes.emplace_back().projected.emplace().sources;
  for (int i = 0; i < 150; ++i) sources.emplace_back().clusterTrustBundle.emplace();
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod), Status());
}

TEST(SizeLimits, allow_long_values_but_not_long_names) {
  core::Pod pod;
  auto& variable = pod.spec.containers.emplace_back().env.emplace_back();
  variable.value.assign(1 << 20, 'x');
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod), Status());
  EXPECT_GT(footprint_of(core::Pod::descriptor(), &pod), 1u << 20);
  variable.name.assign(name_max_bytes + 1, 'x');
  EXPECT_EQ(check_size(core::Pod::descriptor(), &pod).code(), Code::too_large);
}

}  // namespace
}  // namespace shoal
