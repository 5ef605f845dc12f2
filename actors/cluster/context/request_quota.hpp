#pragma once
// RequestQuota bounds the unanswered requests of each worker for one WorkerService. Copies share
// the counts. Thread safe.

#include <map>
#include <memory>

#include "schema/actor/remote.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

class RequestQuota {
 public:
  explicit RequestQuota(size_t open_max) : open_max_(open_max) {}

  // Counts the request until it is answered. If the worker is at its limit, refuses the request and
  // returns false.
  bool admit(const NodeName& worker, RemoteMessage& request) const {
    if (!counts_->add(worker, open_max_)) {
      request.reply.answer(Status(Code::too_many_requests,
                                  "the worker " + worker + " has too many requests under way"));
      return false;
    }
    request.reply =
        Reply<Bytes>([counts = counts_, worker, reply = request.reply](Result<Bytes> answer) {
          counts->remove(worker);
          reply.answer(std::move(answer));
        });
    return true;
  }

 private:
  struct Counts {
    bool add(const NodeName& worker, size_t open_max) {
      const Lock lock(mutex);
      if (open[worker] >= open_max) return false;
      ++open[worker];
      return true;
    }
    void remove(const NodeName& worker) {
      const Lock lock(mutex);
      if (--open[worker] == 0) open.erase(worker);
    }
    Mutex mutex;
    std::map<NodeName, size_t> open GUARDED_BY(mutex);
  };

  size_t open_max_;
  std::shared_ptr<Counts> counts_ = std::make_shared<Counts>();
};

}  // namespace shoal::cluster
