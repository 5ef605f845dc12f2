#pragma once
// Conversions holds the converted custom resources that one request needs, and builds the
// ConversionReviews for those that are missing. Pure. Used by one thread at a time.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/review_request.hpp"
#include "schema/base/json/value.hpp"
#include "schema/kinds/custom/custom_kind.hpp"

namespace shoal::webhook {

// A review is full when it reaches this number of objects or this size.
inline constexpr size_t converted_at_once_max = 500;
inline constexpr size_t converted_bytes = 1u << 20;

class Conversions final : public custom::Converter {
 public:
  std::shared_ptr<const schema::Box> convert(const schema::Box& object, const schema::Kind& from,
                                             const schema::Kind& to) override;
  bool is_waiting() const { return !open_.empty(); }
  // Returns reviews for all missing conversions.
  std::vector<ReviewRequest> take_reviews();
  // Returns false if `id` is not the id of a conversion.
  bool answer(const std::string& id, const Response& response);
  // The reason why an object cannot be converted. The request fails with it.
  const Status& failure() const { return failure_; }

 private:
  struct Missing {
    std::string key;
    schema::KindPtr from, to;
    std::string text;  // the object as JSON
  };
  ReviewRequest review_for(const std::vector<Missing>& batch);
  Status take(const std::vector<Missing>& batch, const std::string& id, const Response& response);

  std::map<std::string, std::shared_ptr<const schema::Box>> known_;  // by content and version
  std::map<std::string, Missing> open_;
  std::map<std::string, std::vector<Missing>> asked_;  // by the id of the review
  Status failure_;
};

}  // namespace shoal::webhook
