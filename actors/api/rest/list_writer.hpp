#pragma once
// ListWriter answers a list in steps of limited work, so that its caller can do other work between
// them and send the output in pieces. All steps read the same view. Besides the output that has not
// been taken, it keeps a pointer for each object of the page, and the texts that it has reserved in
// the EncodingCache. Pure.

#include <map>
#include <optional>

#include "actors/api/rest/filter.hpp"
#include "actors/api/rest/print.hpp"
#include "actors/api/rest/read.hpp"

namespace shoal::api {

// A step ends after the object with which it has read or written this many bytes.
inline constexpr size_t list_step_bytes = 128u << 10;

class ListWriter {
 public:
  // Copies the view. The other sources must outlive the writer.
  ListWriter(Call call, const ListSources& sources, WallTime now);
  ListWriter(const ListWriter&) = delete;
  ~ListWriter();

  const Call& call() const { return call_; }
  // Call this until done(). After an error the output is useless, but further steps are allowed.
  Status step();
  bool done() const { return phase_ == Phase::done; }
  size_t output_bytes() const { return output_bytes_; }
  // Returns the answer with the part of its body that was written since the last call.
  Answer take();

 private:
  enum class Phase : uint8_t { open, select, measure, encode, done };
  Status open();
  void select();
  void scan(const std::function<bool(const store::ObjectPtr&)>& visit) const;
  void consider(const store::ObjectPtr& object);
  void measure();
  void begin_body();
  void encode();
  Bytes item(const store::ObjectPtr& object);
  void append(Bytes piece);

  const Call call_;
  const objects::View view_;
  const ListSources sources_;
  PrintOptions print_;
  ListOptions options_;
  Filter filter_;
  std::string prefix_;
  Revision revision_;
  // For a list of an earlier state: the objects that have changed since then. Null: it did not
  // exist.
  std::map<std::string, store::ObjectPtr> earlier_;

  Phase phase_ = Phase::open;
  size_t work_ = 0;    // bytes, in this step
  std::string after_;  // the last key that was considered
  std::vector<store::ObjectPtr> page_;
  int64_t remaining_ = 0;  // objects after the page
  // Protobuf states the size of the list before its items, so there are two passes. The second one
  // looks up only the items that the first one had no room to keep.
  size_t items_bytes_ = 0;
  std::vector<Bytes> measured_;  // the first items of page_
  size_t reserved_bytes_ = 0;    // for those of them beyond the first MiB
  size_t next_ = 0;              // in page_
  bool has_item_ = false;
  std::string end_;
  Answer output_;
  size_t output_bytes_ = 0;
};

}  // namespace shoal::api
