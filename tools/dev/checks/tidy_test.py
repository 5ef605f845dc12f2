"""Each rule of tidy is tried on a text that breaks it and on one that does not."""

import unittest

import batches
import closures
import conditions
import doc_names
import emulation
import error_texts
import includes
import layout
import log_events
import mutexes
import purity
import secrets_in_messages
import sizes
import stories
import words
from functions import functions
from source_tree import SourceFile, SourceTree, without_comments_and_strings

PURE = SourceFile("storage/raft/CMakeLists.txt", "shoal_module(raft PURE LINKS vocab)\n")


def faults(rule, *files):
    tree = SourceTree(
        [PURE] + [SourceFile(path, text) for path, text in files],
        {"storage", "storage/raft", "storage/raft/testdata", *(path for path, _ in files)},
    )
    return list(rule(tree))


class Rules(unittest.TestCase):
    def breaks(self, rule, path, text):
        self.assertEqual(1, len(faults(rule, (path, text))), faults(rule, (path, text)))

    def keeps(self, rule, path, text):
        self.assertEqual([], faults(rule, (path, text)))

    def test_a_condition_contains_no_exchange(self):
        def function(body):
            return "void f() {\n" + body.replace("EXCHANGE", "std::exchange(a, {})") + "\n}\n"

        for body in (
            "if (EXCHANGE) return;",
            "if (!g(b, EXCHANGE)) return;",
            "if (auto b = EXCHANGE) b();",
            "if (auto b = EXCHANGE; b > 0) g();",
            "if (auto b = g(); EXCHANGE != b) g();",
            "do g(); while (EXCHANGE);",
            "for (int i = 0; EXCHANGE; ++i) g();",
            "g(EXCHANGE ? b : c);",
            "return b && g(EXCHANGE);",
            "const bool b = !EXCHANGE || c;",
        ):
            self.breaks(conditions.no_exchange_in_conditions, "a.cpp", function(body))
        for body in (
            "return EXCHANGE;",
            "if (b && c) g(EXCHANGE);",
            "if (b || c) {\n}\nauto&& d = EXCHANGE;",
            "for (auto& b : EXCHANGE) g(b && c);",
            "return b && c ? d : EXCHANGE;",
            "g(b || c, EXCHANGE);",
            "if (g([&] { b = EXCHANGE; })) return;",
        ):
            self.keeps(conditions.no_exchange_in_conditions, "a.cpp", function(body))

    def test_tests_that_are_not_emulated_exist(self):
        def stale(entries):
            return faults(
                emulation.excluded_tests_exist,
                (emulation.LIST, f"set(TESTS\n  # not Old.*\n  {entries})\n"),
                ("a_test.cpp", "TEST_F(Pods,\n  start) {}\nTEST(Logs, rotate) {}\n"),
            )

        self.assertEqual([], stale("Pods.* Logs.rotate"))
        self.assertEqual(2, len(stale("Pod.* Pods.start Logs.start")))

    def test_standard_mutexes_are_refused_outside_their_header(self):
        rule = mutexes.only_annotated_types
        for text in (
            "std::mutex a;",
            "std::recursive_mutex a;",
            "std::lock_guard lock(a);",
            "std::shared_lock lock(a);",
            "std::condition_variable a;",
        ):
            self.breaks(rule, "a.cpp", text)
            self.keeps(rule, "schema/base/mutex.hpp", text)
        self.keeps(rule, "a.cpp", "Lock lock(a, std::defer_lock);  // not a std::mutex")

    def test_each_mutex_is_named_by_an_annotation(self):
        rule = mutexes.mutexes_are_named
        for text in (
            "struct A { Mutex a; int b; };",
            "struct A { std::unique_ptr<Mutex> a = {}; };",
            "struct A { SharedMutex a, b; int c GUARDED_BY(a); };",
            "struct A { Mutex a; }; struct B { Mutex a; int b GUARDED_BY(a); };",
        ):
            self.breaks(rule, "a.cpp", text)
        for text in (
            "struct A { int b GUARDED_BY(a){}; mutable Mutex a; };",
            "namespace { Mutex a; } void f() EXCLUDES(a) {}",
            "Mutex& f(Mutex& a);",
        ):
            self.keeps(rule, "a.cpp", text)

    def test_no_decision_depends_on_a_message(self):
        rule = error_texts.no_decisions_on_messages
        for text in (
            's.message().find("lock")',
            "cause->message.ends_with(end)",
            's.message() == "gone"',
        ):
            self.breaks(rule, "node/a.cpp", text)
            self.keeps(rule, "node/a_test.cpp", text)
            self.keeps(rule, "node/runtime/cri/images.cpp", text)
        for text in ("s.message() != last", "s.message().empty()", 's.message() == ""'):
            self.keeps(rule, "node/a.cpp", text)

    def test_a_namespace_follows_its_folder(self):
        def code(name, lines=1):
            return f"namespace {name} {{\n" + "void f();\n" * lines + f"}}  // namespace {name}\n"

        rule, path = layout.namespaces_follow_folders, "node/network/dns/a.hpp"
        for name in ("shoal::network", "shoal::dns", "shoal::network::dns", "shoal::dns::testing"):
            self.keeps(rule, path, code(name))
        for name in ("shoal", "shoal::node", "shoal::agent", "shoal::dns::other", "shoal::testing"):
            self.breaks(rule, path, code(name))
        self.keeps(rule, path, code("shoal::agent", 20) + code("shoal::dns", 30))
        self.breaks(rule, path, code("shoal::agent", 21) + code("shoal::dns", 30))
        self.keeps(rule, "node/base/sync/a.hpp", code("shoal::node"))
        self.keeps(rule, "node/main.cpp", code("shoal::node"))
        self.keeps(rule, "schema/base/a.hpp", code("shoal"))

    def test_a_top_level_folder_has_a_readme_and_at_most_twelve_subfolders(self):
        def check(subfolders, *paths):
            files = [SourceFile(f"node/f{i}/deeper/a.cpp", "") for i in range(subfolders)]
            return list(layout.top_level_folders(SourceTree(files, set(paths))))

        self.assertEqual([], check(12, "node/README.md"))
        self.assertEqual(1, len(check(13, "node/README.md")))
        self.assertEqual(1, len(check(12)))

    def test_the_agent_declares_its_own_messages(self):
        for call in (
            "context().later(1s, f);",
            "context.reentry().post(f);",
            "reply_here<Done>(1s, f);",
        ):
            self.breaks(closures.own_messages_are_declared, "node/agent/pod/a.cpp", call)
            self.breaks(closures.own_messages_are_declared, "node/agent/kubelet/a.cpp", call)
            self.keeps(closures.own_messages_are_declared, "actors/feed/a.cpp", call)
        self.keeps(
            closures.own_messages_are_declared, "node/agent/a.cpp", "send_later(1s, Relist{});"
        )

    def test_a_file_may_have_2400_words_of_code(self):
        for path, line in (
            ("a.cpp", 'f(x, "a b");  // c d\n\n'),
            ("a.py", 'f(x, "a b")  # c d\n\n'),
        ):
            self.keeps(sizes.large_files, path, line * 1200)
            self.breaks(sizes.large_files, path, line * 1201)
        self.breaks(sizes.large_files, "a.cpp", "f(x); " * 1201)

    def test_functions_are_found_in_classes_and_lambdas_are_not(self):
        code = (
            "namespace a {\nclass B {\n  int f() const {\n    auto g = [](int x) { return x; };\n"
            "    if (x) {\n    }\n    return 1;\n  }\n};\n}\nint A::h(int b)\n    : c_(b) {\n}\n"
        )
        self.assertEqual(["f", "A::h"], [function.name for function in functions(code)])

    def test_strings_and_comments_are_not_code(self):
        text = 'f("{"); // {\nauto x = R"({)"; /* {\n */ char c = \'{\'; int y = 1\'000;'
        self.assertNotIn("{", without_comments_and_strings(text))
        self.assertIn("1'000", without_comments_and_strings(text))

    def test_a_line_may_have_100_columns(self):
        self.keeps(sizes.long_lines, "a.cpp", "int a = " + "b" * 91 + ";")
        self.breaks(sizes.long_lines, "a.cpp", "int a = " + "b" * 92 + ";")

    def test_co_await_stands_where_the_compiler_handles_it(self):
        self.keeps(words.awaits, "a.cpp", "if (a && b) x = co_await f(y);")
        for code in (
            "co_await f({a, b});",
            "co_await f([a] { g(); });",
            "if (!co_await f()) g();",
            "x = a ? co_await f() : b;",
        ):
            self.breaks(words.awaits, "a.cpp", code)

    def test_backoffs_are_not_written_by_hand(self):
        self.keeps(words.one_backoff, "a.cpp", "size = std::min(2 * other, size_max);")
        for code in (
            "pause = std::min(pause * 2, pause_max);",
            "a->b_ = ok ? Duration()\n : std::clamp<Duration>(2 * a->b_, first, last);",
        ):
            self.breaks(words.one_backoff, "a.cpp", code)

    def test_includes_go_left(self):
        self.keeps(includes.direction, "storage/a.cpp", '#include "schema/base/ids.hpp"\n')
        self.breaks(includes.direction, "storage/a.cpp", '#include "actors/x.hpp"\n')
        self.breaks(includes.direction, "tools/a.cpp", '#include "cluster-tests/x.hpp"\n')
        self.breaks(includes.direction, "cluster-tests/sim/a.cpp", '#include "tools/x.hpp"\n')
        self.keeps(includes.direction, "cluster-tests/fuzz/a.cpp", '#include "tools/x.hpp"\n')

    def test_caf_stays_in_the_runtime(self):
        self.keeps(
            includes.caf_only_in_the_runtime,
            "actors/runtime/system.cpp",
            "#include <caf/all.hpp>\n",
        )
        self.breaks(
            includes.caf_only_in_the_runtime, "storage/raft_actor.cpp", "#include <caf/all.hpp>\n"
        )

    def test_folders_of_any_level_have_no_cycle(self):
        forward = ("node/a/deep/x.cpp", '#include "node/b/y.hpp"\n')
        for path, count in (("node/b/y.cpp", 2), ("node/b/y_test.cpp", 0), ("node/c/y.cpp", 0)):
            self.assertEqual(
                count, len(faults(includes.no_cycles, forward, (path, '#include "node/a/z.hpp"\n')))
            )

    def test_a_folder_has_no_cycle_with_its_subfolder(self):
        down, up = (
            ("node/x.cpp", '#include "node/a/y.hpp"\n'),
            ("node/a/y.hpp", '#include "node/z.hpp"\n'),
        )
        self.assertEqual(2, len(faults(includes.no_cycles, down, up)))

    def test_a_class_is_measured_in_all_its_files(self):
        header = ("node/a.hpp", "class Agent {\n};\n")
        half = "void Agent::act() {\n}\n" * 450
        self.assertEqual(0, len(faults(sizes.large_classes, header, ("node/a.cpp", half))))
        self.assertEqual(
            1, len(faults(sizes.large_classes, header, ("node/a.cpp", half), ("node/b.cpp", half)))
        )

    def test_rocksdb_stays_in_one_file(self):
        text = "#include <rocksdb/db.h>\n"
        self.keeps(includes.rocksdb_in_one_file, "storage/engine/rocks.cpp", text)
        self.breaks(includes.rocksdb_in_one_file, "storage/engine/rocks.hpp", text)
        self.assertEqual(
            2, len(faults(includes.rocksdb_in_one_file, ("a.cpp", text), ("b.cpp", text)))
        )

    def test_headers_are_thin(self):
        self.keeps(includes.dear_headers, "a.cpp", "#include <boost/asio.hpp>\n")
        dear = ("x/a.hpp", "#include <boost/asio.hpp>\n")
        own, other = ("x/a.cpp", '#include "x/a.hpp"\n'), ("y/a.cpp", '#include "x/a.hpp"\n')
        between, far = ("x/b.hpp", '#include "x/a.hpp"\n'), ("y/a.cpp", '#include "x/b.hpp"\n')
        self.assertEqual([], faults(includes.dear_headers, dear, own))
        self.assertEqual(1, len(faults(includes.dear_headers, dear, other)))
        self.assertEqual(1, len(faults(includes.dear_headers, dear, between, far)))

    def test_sources_of_one_target_share_a_batch(self):
        def clashes(first, second, names=("x/a.cpp", "x/b.cpp")):
            wrapped = [
                "namespace s {\nnamespace {\n" + text + "\n}\n}\n" for text in (first, second)
            ]
            return len(
                faults(batches.clashing_names, (names[0], wrapped[0]), (names[1], wrapped[1]))
            )

        self.assertEqual(1, clashes("constexpr int wait = 1;", "constexpr int wait = 2;"))
        self.assertEqual(1, clashes("constexpr int all = 1;", "int all() { return 2; }"))
        self.assertEqual(1, clashes("struct A { int x; };", "class A {};"))
        self.assertEqual(
            1, clashes("int f(int a) { return a; }", "int f(int b = {}) { return 1; }")
        )
        self.assertEqual(0, clashes("int f(int a) { return a; }", "int f(char a) { return a; }"))
        self.assertEqual(
            0, clashes("namespace fs = std::filesystem;", "namespace fs = std::filesystem;")
        )
        self.assertEqual(1, clashes("using Ids = std::set<int>;", "using Ids = std::vector<int>;"))
        self.assertEqual(0, clashes("struct A {};", "struct A {};", ("x/a.cpp", "x/b_test.cpp")))
        self.assertEqual(0, clashes("struct A {};", "struct A {};", ("x/a.cpp", "y/b.cpp")))
        header = ("x/c.hpp", "namespace s {\nusing Faults = int;\n}\n")
        own = ("x/a.cpp", "namespace s::inner {\nnamespace {\nclass Faults {};\n}\n}\n")
        neighbour = ("x/b.cpp", '#include "x/c.hpp"\n')
        self.assertEqual(1, len(faults(batches.clashing_names, header, own, neighbour)))
        self.assertEqual(0, len(faults(batches.clashing_names, header, own)))

    def test_the_folders_of_a_library_share_names(self):
        table = (
            "tools/dev/cmake/libraries.cmake",
            'set(SHOAL_LIBRARIES\n    "one   x y"\n    "two   y/z")\n',
        )
        text = "namespace {\nstruct A {};\n}\nTEST(Suite, name) {}\n"
        for rule in (batches.clashing_names, batches.clashing_suites):
            self.assertEqual(
                1, len(faults(rule, table, ("x/a_test.cpp", text), ("y/deep/b_test.cpp", text)))
            )
            self.assertEqual(
                0, len(faults(rule, table, ("x/a_test.cpp", text), ("y/z/b_test.cpp", text)))
            )

    def test_variables_of_headers_have_one_definition(self):
        def clashes(first, second):
            wrapped = ["namespace s {\n" + text + "\n}\n" for text in (first, second)]
            return len(
                faults(batches.same_variables, ("x/a.hpp", wrapped[0]), ("y/b.hpp", wrapped[1]))
            )

        self.assertEqual(
            1, clashes("inline constexpr int wait = 1;", "inline constexpr int wait = f(2);")
        )
        self.assertEqual(
            0, clashes("inline constexpr int wait = 1;", "inline constexpr int pause = 1;")
        )
        self.assertEqual(
            0, clashes("inline int f(int a) { return a; }", "inline int f(char a) { return a; }")
        )

    def test_decisions_have_no_effects(self):
        text = "auto t = std::chrono::steady_clock::now();\n"
        self.breaks(purity.no_effects_in_decisions, "storage/raft/a.cpp", text)
        self.keeps(purity.no_effects_in_decisions, "storage/raft/a_test.cpp", text)
        self.keeps(purity.no_effects_in_decisions, "storage/log/a.cpp", text)
        self.breaks(purity.no_effects_in_decisions, "storage/raft/a.cpp", "int f = ::open(path);\n")
        self.breaks(purity.no_effects_in_decisions, "storage/raft/a.cpp", "x = getenv(name);\n")
        self.keeps(
            purity.no_effects_in_decisions, "storage/raft/a.cpp", "void Log::open(Path p) {\n"
        )

    def test_decisions_do_not_iterate_unordered(self):
        declared = "std::unordered_map<int, std::vector<int>> votes;\n"
        self.keeps(
            purity.no_unordered_iteration, "storage/raft/a.cpp", declared + "votes.find(1);\n"
        )
        self.breaks(
            purity.no_unordered_iteration,
            "storage/raft/a.cpp",
            declared + "for (auto& v : votes) {}\n",
        )
        self.breaks(
            purity.no_unordered_iteration, "storage/raft/a.cpp", declared + "f(votes.begin());\n"
        )

    def test_words(self):
        self.breaks(words.names_of_files, "storage/RaftLog.cpp", "")
        self.breaks(words.names_of_types, "a.cpp", "class PodManager {};\n")
        self.keeps(words.names_of_types, "a.cpp", "class PodLedger {};\n")
        self.breaks(
            words.names_of_actors,
            "node/pod_log_actor.cpp",
            "class PodLogActor;\nclass LogActor {};\n",
        )
        self.keeps(
            words.names_of_actors,
            "node/pod_log_actor.cpp",
            "class PodLogActor final : public A {};\n",
        )
        self.breaks(words.debt, "a.cpp", "// TO" + "DO: later\n")
        self.breaks(words.machine_names, "tools/a.py", "cd /wor" + "k/main\n")
        self.breaks(words.pragma_once, "a.hpp", "int x;\n")

    def test_controllers_enqueue_objects(self):
        for text in (
            "wakes_.clear();",
            "note_next_wake();",
            "struct LastWake;",
            "// It is woken by a pod.",
        ):
            self.breaks(words.enqueue_not_wake, "actors/controllers/a.cpp", text)
        self.keeps(
            words.enqueue_not_wake, "actors/controllers/a.cpp", "// The process wakes up once."
        )
        self.keeps(words.enqueue_not_wake, "actors/net/a.cpp", "wake();")

    def test_pages_name_files_that_exist(self):
        source = ("storage/raft/log.cpp", "")
        for text in (
            "`log.cpp`",
            "`raft/log.cpp`",
            "`storage/raft/`",
            "`storage/raft/*.cpp` `raft.md`",
            "`cat storage/raft/log.cpp`",
            "`node/n1`",
            "`/var/lib/log/`",
            "gone.cpp",
            "`x.cpp.o`",
            "```\ncat `storage/gone`\n```",
            "`<name>.cpp`",
            "`storage/raft/testdata/`",
        ):
            self.assertEqual(
                [], faults(doc_names.files_in_pages, source, ("docs/a.md", text)), text
            )
        for text in (
            "`gone.cpp`",
            "`og.cpp`",
            "`storage/gone/`",
            "`storage/log`",
            "`cat storage/log.cpp`",
            "`*_test.cpp`",
        ):
            self.assertEqual(
                1, len(faults(doc_names.files_in_pages, source, ("docs/a.md", text))), text
            )
        self.assertEqual(
            [], faults(doc_names.files_in_pages, source, ("docs/decisions/a.md", "`gone.cpp`"))
        )

    def test_pages_name_code_that_exists(self):
        source = ("a.cpp", "void Raft::step(int x) { tick(); }  // gone\n")
        for text in (
            "`step()`",
            "`Raft::step`",
            "`raft::Raft::step(m)`",
            "`tick`",
            "`gone`",
            "`f(x) = 1`",
        ):
            self.assertEqual(
                [], faults(doc_names.code_names_in_pages, source, ("README.md", text)), text
            )
        for text in ("`gone()`", "`Raft::gone`", "`Gone::step()`", "a\n`ste(1,\n2)`"):
            self.assertEqual(
                1, len(faults(doc_names.code_names_in_pages, source, ("README.md", text))), text
            )
        option = ("CMakeLists.txt", "option(SHOAL_FAST)")
        self.assertEqual(
            [], faults(doc_names.options_in_pages, option, ("docs/a.md", "-DSHOAL_FAST=ON"))
        )
        self.assertEqual(
            1, len(faults(doc_names.options_in_pages, option, ("docs/a.md", "-DSHOAL_SLOW=ON")))
        )

    def test_links_lead_somewhere(self):
        other = ("docs/b.md", "# What a `disk` does, and why?\n```\n# no heading\n```\n")
        for text in (
            "[b](b.md)",
            "[b](b.md#what-a-disk-does-and-why)",
            "[a](../docs/b.md)",
            "# Top\n[t](#top)",
            "[x](https://example.org/a#b)",
        ):
            self.assertEqual([], faults(doc_names.links_in_pages, other, ("docs/a.md", text)), text)
        for text in ("[c](c.md)", "[b](b.md#what)", "[b](b.md#no-heading)", "[t](#top)"):
            self.assertEqual(
                1, len(faults(doc_names.links_in_pages, other, ("docs/a.md", text))), text
            )

    def test_the_reference_lists_the_events_of_the_log(self):
        rule = log_events.events_are_documented
        code = (
            "node/a.cpp",
            'log_info("up", {{"node", name(")")},\n {"port", 1}}); f({"other", 2});',
        )
        self.assertEqual(
            [], faults(rule, code, (log_events.PAGE, "| `up` | info | `port`, `node` | It runs. |"))
        )
        for text, count in (
            ("", 1),
            ("| `up` | info | `node` | |", 1),
            ("| `up` | error | `node`, `port` | |", 2),
            ("| `up` | info | `node`, `port` | |\n| `gone` | info | | |", 1),
        ):
            self.assertEqual(count, len(faults(rule, code, (log_events.PAGE, text))), text)
        self.breaks(rule, "node/a.cpp", "log_error(name);")
        self.breaks(purity.no_effects_in_decisions, "storage/raft/a.cpp", 'log_info("up");')
        self.breaks(
            purity.no_effects_in_decisions, "storage/raft/a.cpp", '#include "schema/base/files.hpp"'
        )

    def test_texts_that_may_be_secret_are_marked(self):
        rule, path = secrets_in_messages.suspect_texts_are_marked, "schema/messages/a.capnp"
        self.breaks(rule, path, "struct A {\n  bearerToken @0 :Text;  # A secret.\n}")
        self.breaks(rule, path, "struct A {\n  env @0 :List(Mail.Entry(Text, Text));\n}")
        self.keeps(
            rule,
            path,
            "struct A {\n  token @0 :Text $Mail.secret;\n  tokenId @1 :Text;\n  body @2 :Data;\n}",
        )

    def test_stories_have_no_gap(self):
        self.assertEqual(61, len(stories.missing([])))
        self.assertIn("bug_21", stories.missing(["bug_20_words", "bug_22_words", "case_21_words"]))
        self.assertNotIn("bug_22", stories.missing(["bug_22_words"]))


if __name__ == "__main__":
    unittest.main()
