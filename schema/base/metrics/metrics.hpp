#pragma once
// Metrics of a node: counters, gauges and histograms, each either single or as a family with one
// series for each set of label values. Counting takes one relaxed atomic operation, or three for a
// histogram, so it can be used in hot paths. Metrics do not read clocks, and no decision depends on
// them.
//
// A Registry returns references that are valid as long as it exists. Asking for the same name again
// returns the same metric, so a restarted actor continues to count. If a set of label values is
// used often, keep the reference: finding it needs a lookup, and a lock when a thread uses it for
// the first time. Thread safe.

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/mutex.hpp"

namespace shoal::metrics {

// The maximum number of series in a family. Further ones are counted together, with the value
// "other" for each label.
inline constexpr size_t series_max = 4'000;
inline constexpr size_t buckets_max = 40;
// The maximum number of series that a thread finds without a lock. When it is reached, the thread's
// cache is cleared.
inline constexpr size_t series_kept_max = 10'000;

class Counter {
 public:
  void add(uint64_t n = 1) { value_.fetch_add(n, std::memory_order_relaxed); }
  uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<uint64_t> value_{0};
};

class Gauge {
 public:
  void set(int64_t value) { value_.store(value, std::memory_order_relaxed); }
  void add(int64_t n) { value_.fetch_add(n, std::memory_order_relaxed); }
  int64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<int64_t> value_{0};
};

// Counts how many values are in each bucket. Values must not be negative.
class Histogram {
 public:
  explicit Histogram(std::span<const double> bounds);
  void observe(double value);
  // Adds a duration, converted to seconds.
  template <class Rep, class Period>
  void observe(std::chrono::duration<Rep, Period> took) {
    observe(std::chrono::duration<double>(took).count());
  }

  const std::vector<double>& bounds() const { return bounds_; }
  // The number of values in this bucket only; the last one has no upper limit.
  uint64_t below(size_t bucket) const;
  uint64_t count() const { return count_.load(std::memory_order_relaxed); }
  double sum() const;

 private:
  std::vector<double> bounds_;
  std::array<std::atomic<uint64_t>, buckets_max + 1> buckets_{};
  std::atomic<uint64_t> count_{0};
  std::atomic<uint64_t> sum_billionths_{0};
};

// The bucket limits of Kubernetes and etcd, in seconds, so that existing dashboards work.
inline constexpr double request_seconds[] = {0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8,
                                             1,     1.25,  1.5,  2,   3,   4,   5,   6,
                                             8,     10,    15,   20,  30,  45,  60};
inline constexpr double disk_seconds[] = {0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064,
                                          0.128, 0.256, 0.512, 1.024, 2.048, 4.096, 8.192};
inline constexpr double schedule_seconds[] = {0.001, 0.002, 0.004, 0.008, 0.016,
                                              0.032, 0.064, 0.128, 0.256, 0.512,
                                              1.024, 2.048, 4.096, 8.192, 16.384};
inline constexpr double batch_sizes[] = {1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096};
inline constexpr double queue_seconds[] = {1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3,
                                           1e-2, 0.1,  1,    10,   100,  1000};

// One Counter, Gauge or Histogram for each set of label values.
template <class Metric>
class Family {
 public:
  Family(std::vector<std::string> labels, std::function<std::unique_ptr<Metric>()> make);
  // Returns the metric for these values, one for each label of the family, in the same order.
  Metric& with(std::initializer_list<std::string_view> values);

  const std::vector<std::string>& labels() const { return labels_; }
  // Visits each series. `values` contains its label values, each followed by a zero byte.
  void each(const std::function<void(const std::string& values, const Metric&)>& visit) const;

 private:
  Metric& found(const std::string& key);
  std::vector<std::string> labels_;
  const uint64_t id_;  // unique in this process, never reused
  std::function<std::unique_ptr<Metric>()> make_;
  mutable Mutex mutex_;
  std::map<std::string, std::unique_ptr<Metric>, std::less<>> series_ GUARDED_BY(mutex_);
};

extern template class Family<Counter>;
extern template class Family<Gauge>;
extern template class Family<Histogram>;

using Labels = std::initializer_list<std::string_view>;
using Bounds = std::span<const double>;

class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  Counter& counter(std::string_view name, std::string_view help);
  Gauge& gauge(std::string_view name, std::string_view help);
  Histogram& histogram(std::string_view name, std::string_view help, Bounds bounds);
  Family<Counter>& counters(std::string_view name, std::string_view help, Labels labels);
  Family<Gauge>& gauges(std::string_view name, std::string_view help, Labels labels);
  Family<Histogram>& histograms(std::string_view name, std::string_view help, Labels labels,
                                Bounds bounds);
  // Registers a metric whose value comes from `read`. `read` runs on the thread that calls
  // render(). Everything that `read` uses must exist until the last render(). Registering the same
  // name again replaces it.
  void gauge_read(std::string_view name, std::string_view help, std::function<double()> read);
  void counter_read(std::string_view name, std::string_view help, std::function<double()> read);
  // The same for a family of gauges: `read` emits each series with its label values.
  using Emit = std::function<void(Labels values, double value)>;
  void gauges_read(std::string_view name, std::string_view help, Labels labels,
                   std::function<void(const Emit&)> read);

  // Returns all metrics in Prometheus' text format 0.0.4, sorted by name.
  std::string render() const;

 private:
  struct Entry;
  template <class Metric, class Make>
  Family<Metric>& family(std::string_view name, std::string_view help, Labels labels, Make make);
  void read_by(std::string_view name, std::string_view help, bool counts, Labels labels,
               std::function<void(const Emit&)> read);

  mutable Mutex mutex_;
  std::map<std::string, std::unique_ptr<Entry>, std::less<>> entries_ GUARDED_BY(mutex_);
};

inline constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

// Escapes text for Prometheus' text format. Set `quotes` for a label value. In a HELP text,
// quotation marks are not escaped.
inline void append_escaped(std::string_view text, bool quotes, std::string& out) {
  for (char c : text) {
    if (c == '\n') {
      out += "\\n";
      continue;
    }
    if (c == '\\' || (c == '"' && quotes)) out += '\\';
    out += c;
  }
}

}  // namespace shoal::metrics
