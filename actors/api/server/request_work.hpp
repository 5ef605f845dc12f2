#pragma once
// RequestWork runs the parts of requests that need CPU time, for one RequestActor. Users take turns
// (fairness::WorkQueue), and the actor reads its mailbox in between. A request whose client has
// disconnected is dropped, and an exception aborts only its own request. Long requests run with a
// low priority, so that they take little CPU time from short ones, from the log and from the links.

#include <map>
#include <memory>
#include <optional>
#include <set>

#include "actors/api/fairness/work_queue.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/server/request_metrics.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/actor/context.hpp"

namespace shoal::api {

class ListWriter;

inline constexpr size_t request_jobs_max = 4096;
// A longer list is sent in pieces, as fast as its client reads.
inline constexpr size_t whole_list_bytes_max = 1u << 20;
// Lists that are being sent in pieces. Each one buffers about whole_list_bytes_max.
inline constexpr size_t streamed_lists_max = 256;
inline constexpr size_t streamed_lists_of_user_max = 64;

enum class RequestSize : uint8_t { short_requests, long_requests };  // see fairness/cost.hpp

class RequestWork {
 public:
  using ExchangePtr = std::shared_ptr<http::Exchange>;
  RequestWork(Context& context, RequestSize size,
              RequestMetrics* request_metrics);  // `request_metrics` may be null

  bool is_long() const { return size_ == RequestSize::long_requests; }
  // Returns an error if no further request should be accepted. `others` is the number of requests
  // that wait outside of this queue.
  Status has_room(size_t others = 0) const;
  void run(const Call& call, ExchangePtr exchange, fairness::WorkQueue::Job job);
  // Like run(), but the job also runs if the client has disconnected. Use it for the answer to a
  // write, which the audit log needs.
  void run_always(const Call& call, ExchangePtr exchange, fairness::WorkQueue::Job job);
  void list(std::shared_ptr<ListWriter> writer, ExchangePtr exchange);

 private:
  struct List;
  using ListPtr = std::shared_ptr<List>;
  void work_soon();
  void work();
  void continue_list(const ListPtr& list);
  size_t step(const ListPtr& list);
  Status start_stream(const ListPtr& list);
  void close_stream(const ListPtr& list);

  Context& context_;
  const RequestSize size_;
  std::optional<RequestMetrics::Steps> step_metrics_;
  fairness::WorkQueue queue_;
  bool working_ = false;                              // work() will be called
  std::map<std::string, std::set<ListPtr>> streams_;  // by user
  size_t stream_count_ = 0;
};

}  // namespace shoal::api
