#pragma once
// Sends one request to other members and collects the answers until a deadline. Thread safe.
// For this folder only.

#include "actors/cluster/inspection/views.hpp"
#include "schema/actor/remote.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

// `done` is called once, on any thread, with the answers by the names of their nodes.
template <class Request, class Answers = std::map<NodeName, AnswerTo<Request>>>
void gather(const ClusterContextPtr& cluster, const std::shared_ptr<const Members>& members,
            Request request, std::type_identity_t<std::function<void(Answers)>> done) {
  using Value = AnswerTo<Request>;
  struct Gathering {
    explicit Gathering(size_t asked) : missing(asked) {}
    Mutex mutex;
    Answers answers GUARDED_BY(mutex);
    size_t missing GUARDED_BY(mutex);
  };
  const size_t others = members->size() - members->count(cluster->name());
  if (others == 0) return done({});
  const auto gathering = std::make_shared<Gathering>(others);
  const auto finish = std::make_shared<decltype(done)>(std::move(done));
  for (const auto& [name, member] : *members) {
    if (name == cluster->name()) continue;
    request.reply = Reply<Value>([gathering, finish, from = name](Result<Value> answer) {
      Lock lock(gathering->mutex);
      if (answer.ok()) gathering->answers.emplace(from, std::move(*answer));
      if (--gathering->missing != 0) return;
      Answers answers = std::move(gathering->answers);
      lock.unlock();
      (*finish)(std::move(answers));
    });
    cluster->inspect(name, request, view_deadline);
  }
}

}  // namespace shoal::cluster
