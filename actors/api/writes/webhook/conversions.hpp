#pragma once
// Conversions: the forms of custom resources that one request needs, and the questions for the
// webhooks that compute them. Pure. Used by one thread at a time.

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/api/writes/webhook/question.hpp"
#include "schema/base/json/value.hpp"
#include "schema/kinds/custom/converter.hpp"

namespace shoal::webhook {

// The most objects of one question, and the size at which it is complete.
inline constexpr size_t converted_at_once_max = 500;
inline constexpr size_t converted_bytes = 1u << 20;

class Conversions final : public custom::Converter {
 public:
  std::shared_ptr<const schema::Box> convert(const schema::Box& object, const schema::Kind& from,
                                             const schema::Kind& to) override;
  bool is_waiting() const { return !open_.empty(); }
  // Returns questions for all missing forms.
  std::vector<Question> take_questions();
  // Returns false if the question is not one of these.
  bool answer(const std::string& id, const Response& response);
  // The reason why an object cannot be converted. The request fails with it.
  const Status& failure() const { return failure_; }

 private:
  struct Missing {
    std::string key;
    schema::KindPtr from, to;
    std::string text;  // the object as JSON
  };
  Question question_for(const std::vector<Missing>& batch);
  Status take(const std::vector<Missing>& batch, const std::string& id, const Response& response);

  std::map<std::string, std::shared_ptr<const schema::Box>> known_;  // by content and version
  std::map<std::string, Missing> open_;
  std::map<std::string, std::vector<Missing>> asked_;  // by the id of the question
  Status failure_;
};

}  // namespace shoal::webhook
