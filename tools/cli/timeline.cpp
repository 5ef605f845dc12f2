// `shoal timeline` shows what caused the recent writes of an object.

#include "actors/net/http/uri.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/operations/observe/timeline_text.hpp"

namespace shoal::cli {
namespace {

Status run_timeline(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto object, kind_and_name(arguments));
  std::string query;
  if (arguments.has("since")) {
    SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("since"));
    if (seconds < 1) return {Code::bad_request, "--since must be at least 1s"};
    query = "?sinceSeconds=" + std::to_string(seconds);
  }
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  const std::string name = object.first + ":" + session.current_namespace() + ":" + object.second;
  SHOAL_ASSIGN(const auto text, session.send("GET", "/apis/shoal.dev/v1alpha1/timelines/" +
                                                        http::percent_encode(name, false) + query));
  live::Timeline timeline;
  SHOAL_TRY(schema::decode_json(text, live::Timeline::descriptor(), &timeline));
  print(arguments.json() ? text
                         : observe::timeline_text(timeline.status, session.current_namespace()));
  return {};
}

}  // namespace

Command timeline_command() {
  return {
      "timeline",
      "KIND/NAME [-n NAMESPACE] [--since DURATION] [-o json]",
      "Shows what caused what, across actors and nodes",
      "The tree contains the recent writes of the object and of its dependents, their causes and\n"
      "their effects. Each write stands below the one that caused it, and DELAY is the time\n"
      "between the two. The object may be of any kind, and may have been deleted. Each node\n"
      "remembers its own writes in memory; the last lines say what is missing. The command needs\n"
      "no quorum, and shows only objects that you may get.\n\n"
      "  shoal timeline deployment/web\n"
      "  shoal timeline node/n2 --since 5m\n",
      with_cluster_options({{"namespace,n", "NAME", "the default is that of the context"},
                            {"since", "DURATION", "only writes of this time, and their causes"}}),
      run_timeline};
}

}  // namespace shoal::cli
