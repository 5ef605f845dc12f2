#pragma once
// Answers reads of one object or a list from a view. Pure. The caller must first make sure that the
// view is new enough, according to freshness().

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/rest/encoding_cache.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::api {

// How recent the view must be to answer a read or to start a watch.
struct Freshness {
  bool linearizable = false;  // must include everything that was acknowledged before the request
  Revision at_least;          // 0: any revision
};
// Evaluates ?resourceVersion= and resourceVersionMatch with the rules of Kubernetes.
Result<Freshness> freshness(const Call& call);

Result<Answer> answer_get(const Call& call, const objects::View& view, WallTime now);
// The source from which lists are read.
struct ListSources {
  const objects::View& view;
  const store::WatchWindow& window;  // for earlier states
  objects::Cache& cache;
  EncodingCache& encodings;
};
// Returns the whole list at once. ListWriter produces it in steps.
Result<Answer> answer_list(const Call& call, const ListSources& sources, WallTime now);

}  // namespace shoal::api
