#pragma once
// The beginnings of the messages of a connection's failures that share their Code with others.
// Callers that translate a failure use these names, so the wording can change.

namespace shoal::http {

inline constexpr char lookup_failed_text[] = "resolve: ";   // followed by the reason
inline constexpr char connect_failed_text[] = "connect: ";  // followed by the reason
inline constexpr char server_closed_text[] = "the server closed the connection";
inline constexpr char wrong_server_name_text[] =
    "the server's certificate is not for ";  // and the name

}  // namespace shoal::http
