#pragma once
// Spares counts the backends that a process has in reserve for new shared actions. Each is given
// away only once, because it may keep connections to the endpoints of its first Service. Pure.

#include <array>
#include <map>
#include <optional>
#include <string>

namespace shoal::haproxy {

// Commands can change neither the options nor the number of the servers of a backend.
struct SpareShape {
  std::string_view server_options;
  size_t servers;  // one of them is the fallback
  size_t count_min;
};
// Small ones come first. A spare takes 20 KiB, and 12 KiB for each server.
inline constexpr SpareShape spare_shapes[] = {
    {"", 5, 32}, {"", 17, 4}, {" proto h2", 5, 8}, {" proto h2", 17, 2}};

// Each `shape` is an index of spare_shapes.
class Spares {
 public:
  static constexpr size_t growth_max = 8;  // times count_min

  // Returns the spares for the next process. Their numbers follow the demand in this one.
  Spares refilled() const;

  size_t count(size_t shape) const { return stocks_[shape].count; }
  static std::string name_of(size_t shape, size_t index);
  // Returns the name of a backend. A namespace gets one only while it has fewer than are left.
  std::optional<std::string> take(size_t shape, const std::string& namespace_);
  // Returns true if the namespace has taken so few that others are to blame for a shortage.
  bool is_modest(size_t shape, const std::string& namespace_) const;

 private:
  struct Stock {
    size_t count = 0, taken = 0;
    std::map<std::string, size_t> by_namespace;
    size_t taken_by(const std::string& namespace_) const;
  };
  std::array<Stock, std::size(spare_shapes)> stocks_;
};

}  // namespace shoal::haproxy
