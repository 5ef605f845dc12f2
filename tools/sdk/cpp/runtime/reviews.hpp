#pragma once
// The functions with which a program converts its objects, sets their defaults and validates them
// (docs/reference/controller-versions.md). They must depend only on their arguments, and several
// threads may call them at once. If one throws, the request of the API fails.

#include "actors/controllers/sdk/untyped_context.hpp"

namespace shoal::external {
struct Description;
struct Review;
struct Reviewed;
}  // namespace shoal::external

namespace shoal::sdk {

using Problems = std::vector<std::string>;  // why an object is refused; empty: it is accepted

class Reviews {
 public:
  // Each function fills in its second argument, which already has the metadata of the first.
  template <class Other, class Primary>
  void convert(void (*to_primary)(const Other&, Primary&),
               void (*from_primary)(const Primary&, Other&)) {
    primaries_.push_back(&kind_of<Primary>());
    versions_.push_back({&kind_of<Other>(), erased(to_primary), erased(from_primary)});
  }
  template <class Primary>
  void set_defaults(void (*function)(Primary&)) {
    primaries_.push_back(&kind_of<Primary>());
    defaults_ = [function](void* object) { function(*static_cast<Primary*>(object)); };
  }
  // `old` is null if the object is being created.
  template <class Primary>
  void validate(Problems (*function)(const Primary& object, const Primary* old)) {
    primaries_.push_back(&kind_of<Primary>());
    validate_ = [function](const void* object, const void* old) {
      return function(*static_cast<const Primary*>(object), static_cast<const Primary*>(old));
    };
  }

  // The rest is for the SDK. mismatch() says why the functions do not fit the controller, if so.
  std::string mismatch(const Controller& controller) const;
  external::Description added_to(external::Description description) const;
  external::Reviewed answer(const external::Review& review) const;

 private:
  using Convert = std::function<void(const void* from, void* to)>;
  struct Version {
    const schema::Kind* kind;
    Convert to_primary, from_primary;
  };

  template <class From, class To>
  static Convert erased(void (*function)(const From&, To&)) {
    return [function](const void* from, void* to) {
      function(*static_cast<const From*>(from), *static_cast<To*>(to));
    };
  }
  const Version& version(const std::string& api_version) const;
  std::string converted(const std::string& text, const std::string& api_version) const;
  void call(const external::Review& review, external::Reviewed& out) const;

  std::vector<const schema::Kind*> primaries_;  // as each function declares it
  std::vector<Version> versions_;
  std::function<void(void*)> defaults_;
  std::function<Problems(const void*, const void*)> validate_;
};

}  // namespace shoal::sdk
