#pragma once
// AnswerBudget limits the records of large answers in each second, because the name server has one
// thread for all tenants. A client's share grows only while it is smaller than what is left. Pure.

#include <cstdint>
#include <map>

namespace shoal::dns {

class AnswerBudget {
 public:
  static constexpr int64_t records_per_second_max = 100'000;

  // `second` comes from a monotonic clock.
  bool allows(uint32_t client, int64_t second) {
    if (second != second_) *this = {}, second_ = second;
    return spent_[client] < left_;
  }
  void spend(uint32_t client, int64_t records) {
    spent_[client] += records;
    left_ -= records;
  }

 private:
  int64_t second_ = 0, left_ = records_per_second_max;
  std::map<uint32_t, int64_t> spent_;  // by IPv4 address
};

}  // namespace shoal::dns
