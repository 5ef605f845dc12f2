#pragma once
// Fold: evaluates a macro that visits each element of a list, or each key of a map. Internal to
// this module.

#include "schema/cel/evaluate.hpp"

namespace shoal::cel {

class Fold {
 public:
  Fold(Evaluation& evaluation, const Part& part, const Evaluation::Scope* scope)
      : evaluation_(evaluation), part_(part), scope_(scope) {}
  Value run();

 private:
  // Each returns false when the result is known.
  bool visit(const Value& first, const Value* second);
  bool test(const Value& result);
  bool add(const Value& key, const Evaluation::Scope* scope);
  bool add_entries(const Value& result);
  bool fail(Value error);
  Value result();

  Evaluation& evaluation_;
  const Part& part_;
  const Evaluation::Scope* scope_;
  Value error_;
  bool decided_ = false;  // all() is false, or exists() is true
  size_t matches_ = 0;
  Values elements_;
  Entries entries_;
};

}  // namespace shoal::cel
