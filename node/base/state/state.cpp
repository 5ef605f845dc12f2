#include "node/base/state/state.hpp"

namespace shoal::node {

Result<std::unique_ptr<State>> State::open(StateParts parts) {
  replica::DiskParts disk = std::move(parts.disk);
  disk.log_executor = parts.log_executor.get();
  disk.apply_executor = parts.apply_executor.get();
  disk.flush_executor = parts.flush_executor.get();
  std::unique_ptr<State> state(new State(std::move(parts)));
  disk.on_applied = std::bind_front(&State::applied, state.get());
  disk.on_replaced = std::bind_front(&State::replaced, state.get());
  SHOAL_ASSIGN(state->disk_, replica::Disk::create(std::move(disk)));
  state->gate_.advance(state->store().applied(), state->store().snapshot().revision());
  return state;
}

State::~State() {
  close();
}

uint64_t State::bytes_of(const engine::Engine& engine) {
  auto bytes = engine.disk_bytes();
  return bytes.ok() ? *bytes : 0;
}

void State::close() {
  if (disk_) disk_->close();
  parts_.scrub_executor.reset();
  // Jobs of one executor may still post jobs to the next.
  parts_.log_executor.reset();
  parts_.apply_executor.reset();
  parts_.flush_executor.reset();
}

void State::on_applied(std::function<void(const store::Applied&)> listener) {
  applied_listeners_.push_back(std::move(listener));
}

void State::on_object_changed(std::string_view key, std::function<void()> listener) {
  on_applied([key, listener](const store::Applied& applied) {
    for (const auto& change : applied.changes)
      if (change.key() == key) return listener();
  });
  on_replaced(std::move(listener));
}

void State::on_replaced(std::function<void()> listener) {
  replaced_listeners_.push_back(std::move(listener));
}

void State::on_changed(std::function<void(const store::ResourceFilter&, Revision)> listener) {
  changed_listeners_.push_back(std::move(listener));
}

void State::replaced() {
  const Revision revision = store().snapshot().revision();
  for (const auto& listener : replaced_listeners_) listener();
  for (const auto& listener : changed_listeners_) listener(store::ResourceFilter::all(), revision);
  gate_.advance(store().applied(), revision);
}

void State::applied(const store::Applied& applied) {
  for (const auto& listener : applied_listeners_) listener(applied);
  if (!applied.changes.empty()) {
    store::ResourceFilter touched;
    for (const auto& change : applied.changes) touched.add(store::ResourceFilter::of(change.key()));
    for (const auto& listener : changed_listeners_) listener(touched, applied.revision);
  }
  // Called last, so that requests which wait for this index see everything that the listeners were
  // notified of.
  gate_.advance(applied.index, applied.revision);
}

}  // namespace shoal::node
