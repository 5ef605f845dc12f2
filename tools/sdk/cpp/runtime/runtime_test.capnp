@0xa95c3e17f0b4d682;
# The structs of the actor in session_test.cpp.

struct Task {
  action @0 :Text;
}

struct Progress {
  last @0 :Text;
  epoch @1 :Int64;
}
