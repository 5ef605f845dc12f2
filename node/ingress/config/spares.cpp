#include "node/ingress/config/spares.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace shoal::haproxy {

size_t Spares::Stock::taken_by(const std::string& namespace_) const {
  const auto found = by_namespace.find(namespace_);
  return found == by_namespace.end() ? 0 : found->second;
}

// One namespace can take half of the spares, and then gets twice as many.
Spares Spares::refilled() const {
  Spares next;
  for (size_t shape = 0; shape < stocks_.size(); ++shape) {
    const size_t least = spare_shapes[shape].count_min;
    next.stocks_[shape].count =
        std::clamp(std::max(4 * stocks_[shape].taken, count(shape) / 2), least, growth_max * least);
  }
  return next;
}

std::string Spares::name_of(size_t shape, size_t index) {
  return fmt::format("spare{}.{}", shape, index);
}

std::optional<std::string> Spares::take(size_t shape, const std::string& namespace_) {
  Stock& stock = stocks_[shape];
  if (stock.taken_by(namespace_) >= stock.count - stock.taken) return std::nullopt;
  ++stock.by_namespace[namespace_];
  return name_of(shape, stock.taken++);
}

bool Spares::is_modest(size_t shape, const std::string& namespace_) const {
  return 4 * stocks_[shape].taken_by(namespace_) < count(shape);
}

}  // namespace shoal::haproxy
