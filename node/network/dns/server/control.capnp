@0xf581433f53fc255a;
# The messages between shoald and shoal-dns. On each connection to the control socket, shoald sends
# one Update and gets one Report. Both programs come from the same build.

using Cxx = import "/capnp/c++.capnp";
$Cxx.namespace("shoal::dns::control");

struct Update {
  domains @0 :List(Text);  # If it is set, a new zone with these domains begins.
  services @1 :List(Service);  # Their records replace the previous ones.
  complete @2 :Bool;  # The new zone has all Services, and replaces the previous one.
  resolver @3 :Resolver;  # If it is set, it replaces the previous one.
}

struct Service {
  id @0 :Text;  # Its namespace and name.
  records @1 :List(Record);  # None if it was deleted.
}

struct Record {
  name @0 :Text;  # In lower case, without a final dot.
  type @1 :UInt16;  # As in DNS.
  value @2 :Data;  # RDATA, without compression.
}

struct Resolver {
  configurations @0 :List(Text);  # For Unbound. The cache is kept while they stay the same.
  stubDomains @1 :List(Text);  # The domains that have their own servers.
}

enum Route {
  cluster @0;  # The zone has the answer, or the query is invalid.
  stub @1;  # The servers of a stub domain are asked.
  upstream @2;  # The upstream servers are asked.
}

struct Report {
  # The counts since the previous report.
  requests @0 :List(Requests);  # The queries that were answered.
  forwardSeconds @1 :List(Float32);  # How long forwarded queries took; a sample if there were many.
  rejected @2 :UInt64;  # The queries and connections that exceeded a limit.
}

struct Requests {
  route @0 :Route;  # Who had the answer.
  overTcp @1 :Bool;  # Otherwise over UDP.
  type @2 :UInt8;  # Of the query; 0 for types above 255.
  code @3 :UInt8;  # Of the response.
  count @4 :UInt64;  # The number of such queries.
}
