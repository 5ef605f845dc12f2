#pragma once
// Answers `exec` in place of a simulated pod, over SPDY or a WebSocket. Input is discarded.

#include "actors/net/http/exchange.hpp"
#include "tools/sdk/scenario/scenario.hpp"

namespace shoal::operators {

// `pod` is null if it does not exist. A command that matches no rule succeeds without output.
// Does not block.
void answer_exec(const http::Request& request, const json::Value& pod,
                 const std::vector<scenario::ExecRule>& rules,
                 std::shared_ptr<http::Exchange> client);

// Answers with a Status of the API.
void answer_with_error(http::Exchange& client, const Status& error);

}  // namespace shoal::operators
