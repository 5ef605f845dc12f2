#pragma once
// The entry points of this folder for the node's services. The branch of the supervision tree is:
//   n1/external/leads       the LeadsActor
//   n1/external/reviews     the ReviewsActor
//   n1/external/website/7   the SessionActor of one connection

#include "actors/api/server/extensions.hpp"
#include "node/api/sessions/setup.hpp"

namespace shoal::sessions {

ActorSpec sessions_tree(const std::shared_ptr<const SessionsSetup>& setup);

// Serves /apis/shoal.dev/v1alpha1/controllers/NAME/session, and passes other requests to `others`.
// The clock must outlive the result.
std::shared_ptr<api::Extensions> with_sessions(std::shared_ptr<api::Extensions> others,
                                               std::shared_ptr<const SessionsSetup> setup,
                                               const Clock& clock);

// Sends the reviews for controllers to the ReviewsActor, and other reviews to `others`.
std::shared_ptr<webhook::WebhookDispatcher> with_reviews(
    std::shared_ptr<webhook::WebhookDispatcher> others, const SessionsSetup& setup);

// Call this when the local replica has applied changes of these kinds.
void notify_sessions(const SessionsSetup& setup, const store::ResourceFilter& changed);

}  // namespace shoal::sessions
