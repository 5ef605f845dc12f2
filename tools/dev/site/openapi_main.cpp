// Prints the OpenAPI document of shoal's own kinds, for the reference of the site.

#include <cstdio>

#include "actors/api/openapi/openapi.hpp"
#include "schema/kinds/kinds.hpp"

int main() {
  using namespace shoal;
  const auto answer =
      api::OpenApi(kinds()).answer("/openapi/v3/apis/shoal.dev/v1alpha1", "", "application/json",
                                   "", {KindTable::built_in(), {}});
  if (!answer || answer->status != 200) return 1;
  return std::puts(answer->body.c_str()) < 0;
}
