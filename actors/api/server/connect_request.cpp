// The part of RequestActor that admits requests for exec, attach, portforward and proxy. Once a
// connection is handed over, it depends neither on this actor nor on the leader.

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/connect.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/api/server/request_actor.hpp"
#include "actors/api/server/resolve.hpp"
#include "actors/api/writes/webhook/client/ask_all.hpp"
#include "actors/net/http/exchange.hpp"

namespace shoal::api {

void RequestActor::connect(const DoRead& m) {
  if (!setup_->streams) return respond(*m.exchange, status_answer(no_such_resource(), {}));
  if (const auto still = held_state())
    return respond(*m.exchange, status_answer({Code::unavailable, still->why}, {}));
  when_current({context().now() + request_timeout, [this, m](Status status) {
                  // The permission may have been revoked while the request waited.
                  Call call = m.call;
                  if (status.ok()) status = authorize(call, [this] { return setup_->view(); });
                  if (!status.ok()) return respond(*m.exchange, status_answer(status, {}));
                  admit_connection(m, write_context(call), setup_->view());
                }});
}

void RequestActor::admit_connection(const DoRead& m, const WriteContext& admission,
                                    const objects::View& view) {
  const auto connection = plan_connect(m.call, view, admission);
  if (admission.webhook_calls && admission.webhook_calls->is_waiting())
    return webhook::ask_all(setup_->webhooks.webhook_dispatcher, admission.webhook_calls,
                            context().reentry(),
                            [this, m, admission, view] { admit_connection(m, admission, view); });
  if (!connection.ok())
    return respond(*m.exchange, refusal_answer(connection.status(), {}, admission));
  setup_->streams->connect(m.call, *connection, with_warnings(connection->warnings, m.exchange));
}

}  // namespace shoal::api
