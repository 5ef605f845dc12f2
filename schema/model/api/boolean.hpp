#pragma once
// Boolean: a bool as an element of a list. The elements of std::vector<bool> have no address, which
// the walks over descriptors need.

namespace shoal::api {

struct Boolean {
  bool value = false;
  Boolean() = default;
  Boolean(bool given) : value(given) {}
  operator bool() const { return value; }
};

}  // namespace shoal::api
