#include "actors/cluster/rules/check.hpp"

#include <fmt/format.h>

#include "schema/kinds/common/cells.hpp"

namespace shoal::cluster {

Check check_expiry(std::string part, const std::string& subject, Duration left,
                   std::string_view remedy) {
  if (left >= expiry_warning) return {Area::credentials, CheckState::ok, std::move(part)};
  if (left <= Duration::zero())
    return {Area::credentials, CheckState::failed, std::move(part),
            fmt::format("{} has expired. {}", subject, remedy)};
  return {Area::credentials, CheckState::warning, std::move(part),
          fmt::format("{} expires in {}. {}", subject, human_duration(left), remedy)};
}

}  // namespace shoal::cluster
