#pragma once
// View gives typed, read-only access to all objects at one revision. Decisions read their input
// from it. Objects are decoded when they are needed, into a cache of limited size that all actors
// of a node share. They are returned as shared pointers and not copied.

#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <typeindex>
#include <vector>

#include "schema/base/ids.hpp"
#include "schema/kinds/kind_table.hpp"
#include "schema/model/descriptor/box.hpp"
#include "storage/store/snapshot.hpp"

namespace shoal::meta {
struct ObjectMeta;
}

namespace shoal::objects {

class Keyring;

// A decoded object with metadata.resourceVersion set.
using BoxPtr = std::shared_ptr<const schema::Box>;

// Holds decoded objects. Their stored bodies have a total size of at most `bytes_max`; the least
// recently used ones are removed first. Thread safe.
class Cache {
 public:
  explicit Cache(size_t bytes_max = 64u << 20);
  ~Cache();
  // Sets the keys that decrypt Secrets. Call this before the first read. Without keys, encrypted
  // objects cannot be decoded.
  void use(std::shared_ptr<const Keyring> keys);
  const Keyring* keys() const;
  // Returns null if the body cannot be decoded as this kind. This means that the store is damaged;
  // the caller logs it.
  BoxPtr get(const schema::Kind& kind, const store::ObjectPtr& object);
  // Removes the objects that were not used since the previous call.
  void drop_unused();

  // The kinds at a revision, see View. They are computed when a definition has changed.
  std::shared_ptr<const KindTable> kinds_at(const store::Snapshot& snapshot);
  // Finds a version of the kind that CustomResourceDefinition `plural.group` defines. With an empty
  // version: the one in which its objects are stored.
  schema::KindPtr defined_kind(const store::Snapshot& snapshot, std::string_view group,
                               std::string_view version, std::string_view plural);

  // Returns the cached value of `type` if it was computed for the same `last_change`, and otherwise
  // calls `derive`. Keeps the newest value of each type. See View::derived().
  using AnyValue = std::shared_ptr<const void>;
  AnyValue derived(std::type_index type, Revision last_change,
                   const std::function<AnyValue()>& derive);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

template <class T>
struct Typed {
  std::shared_ptr<const T> value;  // null if the object does not exist
  Revision revision;
  explicit operator bool() const { return value != nullptr; }
  const T& operator*() const { return *value; }
  const T* operator->() const { return value.get(); }
};

// Names an object whose dependents are looked up. A uid is not enough: it is no secret, and a
// tenant can write it into the references of its own objects. Does not copy its arguments.
struct Owner {
  Owner(const meta::ObjectMeta& metadata);
  Owner(std::string_view in, std::string_view with_uid) : namespace_(in), uid(with_uid) {}
  std::string_view namespace_;  // empty: cluster-scoped, with dependents in any namespace
  std::string_view uid;
};

class View {
 public:
  View(store::Snapshot snapshot, std::shared_ptr<Cache> cache)
      : snapshot_(std::move(snapshot)), cache_(std::move(cache)) {}

  const store::Snapshot& snapshot() const { return snapshot_; }
  Revision revision() const { return snapshot_.revision(); }
  // The keys that encrypt Secrets in writes planned with this view; null: they are not encrypted.
  const Keyring* keys() const { return cache_->keys(); }

  // The kinds that are served at this revision, with those that CustomResourceDefinitions define.
  std::shared_ptr<const KindTable> kinds() const { return cache_->kinds_at(snapshot_); }
  // Return null if the kind is not served. Faster than a search in kinds().
  schema::KindPtr find_kind(std::string_view group, std::string_view version,
                            std::string_view plural) const;
  schema::KindPtr find_stored_kind(std::string_view group, std::string_view plural) const;

  BoxPtr get(const schema::Kind& kind, std::string_view namespace_, std::string_view name) const;
  // Calls `visit` for each object in key order until it returns false. With an empty `namespace_`:
  // in all namespaces.
  void each(const schema::Kind& kind, std::string_view namespace_,
            const std::function<bool(const BoxPtr&)>& visit) const;
  // Visits the objects of a kind that have an index key: each_by_index(pods, "node", name, …).
  void each_by_index(const schema::Kind& kind, std::string_view index, std::string_view value,
                     const std::function<bool(const BoxPtr&)>& visit) const;
  // Visits the objects of a kind that `owner` owns, see Snapshot::dependents().
  void each_owned_by(const schema::Kind& kind, Owner owner,
                     const std::function<bool(const BoxPtr&)>& visit) const;

  template <class T>
  Typed<T> get(std::string_view namespace_, std::string_view name) const {
    return typed<T>(get(kind_of<T>(), namespace_, name));
  }
  template <class T>
  std::vector<Typed<T>> list(std::string_view namespace_) const {
    std::vector<BoxPtr> boxes;
    each(kind_of<T>(), namespace_, append_to(boxes));
    return all_typed<T>(std::move(boxes));
  }
  template <class T>
  std::vector<Typed<T>> by_index(std::string_view index, std::string_view value) const {
    std::vector<BoxPtr> boxes;
    each_by_index(kind_of<T>(), index, value, append_to(boxes));
    return all_typed<T>(std::move(boxes));
  }
  template <class T>
  std::vector<Typed<T>> owned_by(Owner owner) const {
    std::vector<BoxPtr> boxes;
    each_owned_by(kind_of<T>(), owner, append_to(boxes));
    return all_typed<T>(std::move(boxes));
  }

  // Returns a value that is computed from all objects of some resources, and computed again only
  // when one of them has changed. T has two static members:
  //   sources           an array of the prefixes of the resources, such as "apps/deployments/"
  //   derive(view)      computes the value from a view
  template <class T>
  std::shared_ptr<const T> derived() const {
    return std::static_pointer_cast<const T>(
        cache_->derived(typeid(T), last_change(T::sources),
                        [this] { return std::make_shared<const T>(T::derive(*this)); }));
  }

  // Returns the served kind whose decoded objects have type T (its storage version).
  template <class T>
  static const schema::Kind& kind_of() {
    static const schema::Kind& kind = kind_of(T::descriptor());
    return kind;
  }
  static const schema::Kind& kind_of(const schema::Struct& type);

 private:
  template <class T>
  static Typed<T> typed(BoxPtr box) {
    if (!box) return {};
    const T* value = &box->template as<T>();
    Revision revision = revision_of(value->metadata.resourceVersion);
    return {std::shared_ptr<const T>(std::move(box), value), revision};
  }
  template <class T>
  static std::vector<Typed<T>> all_typed(std::vector<BoxPtr> boxes) {
    std::vector<Typed<T>> out(boxes.size());
    for (size_t i = 0; i < boxes.size(); ++i) out[i] = typed<T>(std::move(boxes[i]));
    return out;
  }
  static std::function<bool(const BoxPtr&)> append_to(std::vector<BoxPtr>& boxes);
  static Revision revision_of(std::string_view text);
  Revision last_change(std::span<const std::string_view> prefixes) const;

  store::Snapshot snapshot_;
  std::shared_ptr<Cache> cache_;
};

// State that lives as long as the cache of a node, such as an index that is updated incrementally.
// It has no sources, so View::derived() never computes it again.
template <class T>
struct CacheLocal {
  static constexpr std::span<const std::string_view> sources{};
  static CacheLocal derive(const View&) { return {std::make_shared<T>()}; }
  std::shared_ptr<T> value;
};

// Returns the T that all views of one cache share. It is default-constructed on first use. Several
// threads use it, so T must do its own locking.
template <class T>
std::shared_ptr<T> cache_local(const View& view) {
  return view.derived<CacheLocal<T>>()->value;
}

}  // namespace shoal::objects
