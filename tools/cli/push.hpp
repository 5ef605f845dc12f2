#pragma once
// The parts that `shoal push` and `shoal deploy` share.

#include "tools/cli/api_session.hpp"
#include "tools/operations/push/push.hpp"

namespace shoal::cli {

Option image_name_option();
// The session must outlive the result.
push::ClusterApi cluster_api(ApiSession& session, std::string manager);
// Returns its argument, or bad_request if that is not the name of a namespace.
Result<std::string> checked_namespace(const std::string& namespace_);
// These report their progress.
Result<push::Archive> read_image_archive(const std::string& path, const Arguments& arguments);
Result<push::Pushed> push_images(const push::ClusterApi& api, const push::Archive& archive,
                                 const std::string& namespace_);

}  // namespace shoal::cli
