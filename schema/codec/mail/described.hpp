#pragma once
// The declarations that generated headers need. The schema compiler specializes these templates for
// the structs of schema/messages.

namespace shoal::mail {

struct Type;  // type.hpp

// Has the member `static const Type type`. A type without a schema has no definition.
template <class T>
struct Described;

// The table of a struct's fields. A class with private members names it as a friend.
template <class T>
struct Fields;

template <class T>
concept GeneratedMailbox = Described<T>::mailbox;

}  // namespace shoal::mail
