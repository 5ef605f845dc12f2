#include "schema/codec/mail/mail.hpp"
#include "schema/actor/remote.hpp"

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>

#include "schema/actor/actor.hpp"
#include "schema/base/random.hpp"
#include "schema/codec/mail/sample_test.capnp.hpp"

namespace shoal::mail::sample {
namespace {

Sample full_sample() {
  Sample sample{.flag = true, .small = -3, .port = 443, .ratio = 0.5, .colour = Colour::dark_green};
  sample.name = "web";
  sample.blob = Bytes::copy("abc");
  sample.password = "hunter2";
  sample.timeout = Duration::zero();
  sample.ports = {80, 8080};
  sample.labels = {{"a", {"x", ""}}, {"b", {}}};
  sample.children.push_back({.name = "", .shape = std::string("leaf")});
  sample.shape = uint32_t{7};
  sample.status = std::make_shared<Status>(Code::not_found, "gone", StatusDetails{.name = "n"});
  return sample;
}

// full_sample() in the notation of the capnp program.
constexpr const char* full_text =
    R"((flag = true, small = -3, port = 443, ratio = 0.5, colour = darkGreen, name = "web", )"
    R"(blob = "abc", password = "hunter2", timeout = (nanos = 0), ports = [80, 8080], )"
    R"(labels = [(key = "a", value = ["x", ""]), (key = "b")], children = [(flag = false, )"
    R"(small = 0, port = 0, ratio = 0, colour = red, shape = (caption = "leaf"))], )"
    R"(shape = (radius = 7), status = (code = notFound, message = "gone", )"
    R"(details = (name = "n", retryAfterS = 0))))";

// Passes `input` through `capnp convert`, which is the reference implementation.
std::string convert(const std::string& options, std::string_view input) {
  std::string command = "printf '";
  for (const unsigned char c : input)
    command += {'\\', char('0' + c / 64), char('0' + c / 8 % 8), char('0' + c % 8)};
  command += "' | capnp convert -I../../.. " + options + " ../../messages/sample_test.capnp Sample";
  FILE* pipe = popen(command.c_str(), "r");
  std::string output;
  for (int c; (c = fgetc(pipe)) != EOF;) output += static_cast<char>(c);
  EXPECT_EQ(pclose(pipe), 0);
  return output;
}

Bytes words(const std::vector<uint64_t>& content) {
  std::vector<uint64_t> all{uint64_t{content.size()} << 32};
  all.insert(all.end(), content.begin(), content.end());
  return Bytes::copy(std::as_bytes(std::span(all)));
}
uint64_t struct_pointer(uint32_t offset, uint64_t data_words, uint64_t pointers) {
  return offset << 2 | data_words << 32 | pointers << 48;
}
uint64_t list_pointer(uint32_t offset, uint64_t element_size, uint64_t count) {
  return offset << 2 | 1 | element_size << 32 | count << 35;
}

TEST(Mail, the_capnp_program_reads_what_the_encoder_writes) {
  EXPECT_EQ(convert("--short binary:text", mail::encode(full_sample()).bytes.view()),
            std::string(full_text) + "\n");
}

TEST(Mail, the_decoder_reads_what_the_capnp_program_writes_also_in_many_segments) {
  for (const char* options : {"text:binary", "--segment-size=2 text:binary"}) {
    const auto read = mail::decode<Sample>(Bytes::copy(convert(options, full_text)));
    ASSERT_TRUE(read.ok()) << read.status().message();
    EXPECT_EQ(mail::encode(*read).bytes, mail::encode(full_sample()).bytes);
    EXPECT_EQ(read->children[0].name, "");
    EXPECT_FALSE(read->children[0].timeout);
    EXPECT_EQ(*read->status, *full_sample().status);
  }
}

TEST(Mail, versions_with_fewer_and_with_more_fields_understand_each_other) {
  EXPECT_EQ(mail::decode<Older>(mail::encode(full_sample()))->small, -3);
  const auto newer = mail::decode<Sample>(mail::encode(Older{true, 5}));
  ASSERT_TRUE(newer.ok());
  EXPECT_EQ(newer->small, 5);
  EXPECT_EQ(newer->ratio, 0);
  EXPECT_TRUE(std::holds_alternative<Point>(newer->shape));
}

TEST(Mail, bytes_are_slices_of_the_message_and_need_no_alignment) {
  const Bytes message = mail::encode(full_sample()).bytes;
  const char* blob = mail::decode<Sample>(message)->blob.data();
  EXPECT_TRUE(blob > message.data() && blob < message.data() + message.size());
  const Bytes shifted = Bytes::copy("x" + std::string(message.view())).slice(1, message.size());
  EXPECT_EQ(mail::decode<Sample>(shifted)->blob.view(), "abc");
}

TEST(Mail, limits_of_the_schema_hold_at_their_edge) {
  for (const size_t over : {0, 1}) {
    const Code expected = over ? Code::too_large : Code::ok;
    const Sample ports{.ports = std::vector<uint16_t>(16 + over)};
    EXPECT_EQ(mail::decode<Sample>(mail::encode(ports)).status().code(), expected);
    const Sample blob{.blob = Bytes::copy(std::string(64 + over, 'x'))};
    EXPECT_EQ(mail::decode<Sample>(mail::encode(blob)).status().code(), expected);
  }
}

TEST(Mail, unknown_enumerants_and_members_of_unions_are_refused) {
  EXPECT_FALSE(mail::decode<Sample>(mail::encode(Sample{.colour = Colour{2}})).ok());
  EXPECT_TRUE(mail::decode<Shape>(words({struct_pointer(0, 1, 0), 2})).ok());
  EXPECT_FALSE(mail::decode<Shape>(words({struct_pointer(0, 1, 0), 3})).ok());
}

TEST(Mail, a_small_message_cannot_become_a_large_value) {
  constexpr size_t children_pointer = 6;
  const auto with_children = [](uint64_t list, std::vector<uint64_t> rest) {
    std::vector<uint64_t> content(children_pointer + 1);
    content[0] = struct_pointer(0, 0, children_pointer + 1);
    content.push_back(list);
    content.insert(content.end(), rest.begin(), rest.end());
    return mail::decode<Sample>(words(content));
  };
  const auto empty_structs = [&](uint32_t count, size_t padding) {
    std::vector<uint64_t> rest(padding + 1);
    rest[0] = struct_pointer(count, 0, 0);
    return with_children(list_pointer(0, 7, 0), rest);
  };
  EXPECT_EQ(empty_structs(3, 0)->children.size(), 3u);
  EXPECT_FALSE(empty_structs(100'000'000, 0).ok());
  // Cap'n Proto allows this one, but it would take 50 times its size.
  EXPECT_EQ(empty_structs(200'000, 110'000).status().code(), Code::too_large);
  // The only child contains the list that contains it.
  std::vector<uint64_t> child(children_pointer + 2);
  child.front() = struct_pointer(1, 0, children_pointer + 1);
  child.back() = list_pointer(-uint32_t{children_pointer + 2}, 7, children_pointer + 1);
  EXPECT_FALSE(with_children(list_pointer(0, 7, children_pointer + 1), child).ok());
}

TEST(Mail, a_damaged_message_is_refused_or_gives_a_value_that_can_be_encoded) {
  const std::string whole(mail::encode(full_sample()).bytes.view());
  Random random(1);
  int refused = 0;
  for (int round = 0; round < 3000; ++round) {
    std::string damaged = whole;
    for (int i = 0; i < 3; ++i) damaged[random.below(damaged.size())] = char(random.below(256));
    const auto read = mail::decode<Sample>(Bytes::copy(damaged));
    refused += !read.ok();
    EXPECT_TRUE(!read.ok() || mail::decode<Sample>(mail::encode(*read)).ok());
  }
  EXPECT_GT(refused, 1000);
}

TEST(Mail, a_handle_is_valid_only_with_its_message) {
  Store store{.counter = std::make_shared<int>(4)};
  store.object.data["key"] = "value";
  mail::Encoded encoded = mail::encode(SampleMail(store));
  const auto read = mail::decode<SampleMail>(encoded);
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(std::get<Store>(*read).counter, store.counter);
  EXPECT_EQ(std::get<Store>(*read).object, store.object);
  EXPECT_FALSE(std::get<Store>(*read).reply);
  EXPECT_FALSE(mail::decode<SampleMail>(encoded.bytes).ok());
  encoded.handles = {std::string("of another type")};
  EXPECT_FALSE(mail::decode<SampleMail>(encoded).ok());
}

Ref<SampleMail> ref_at(const std::string& path) {
  const Ref<SampleMail> ref(std::make_shared<Mailbox>());
  ref.mailbox()->set_path(path);
  return ref;
}

TEST(Mail, a_ref_is_traced_as_its_path) {
  EXPECT_EQ(mail::render(Introduce{{ref_at("n1/a"), ref_at(""), {}}}),
            "(actors = [<actor n1/a>, <actor that was never started>, null])");
}

TEST(Mail, within_its_process_a_ref_is_decoded_as_the_same_actor) {
  const auto a = ref_at("n1/a");
  const Introduce sent{{a, ref_at("n1/a"), a, ref_at(""), ref_at(""), {}}};
  const auto read = mail::decode<Introduce>(mail::encode(sent));
  ASSERT_TRUE(read.ok()) << read.status().message();
  EXPECT_TRUE(std::ranges::equal(read->actors, sent.actors, {}, &Ref<SampleMail>::mailbox,
                                 &Ref<SampleMail>::mailbox));
}

TEST(Mail, another_process_can_name_only_the_actors_that_its_link_lists) {
  const auto own = ref_at("n1/a");
  const auto reachable = std::make_shared<const mail::Directory>(
      mail::Directory{{"n1/a", own}, {"n1/other-type", Ref<Shape>(own.mailbox())}});
  const auto naming = [](const std::string& path) {
    return to_remote(SampleMail(Introduce{{ref_at(path)}}));
  };
  const auto read = from_remote<SampleMail>(naming("n1/a"), reachable);
  ASSERT_TRUE(read.ok()) << read.status().message();
  EXPECT_EQ(std::get<Introduce>(*read).actors.at(0).mailbox(), own.mailbox());
  for (const char* path : {"n1/b", "n1/other-type", ""})
    EXPECT_EQ(from_remote<SampleMail>(naming(path), reachable).status().code(), Code::forbidden);
  EXPECT_EQ(from_remote<SampleMail>(naming("n1/a")).status().code(), Code::forbidden);
}

TEST(Mail, an_answer_is_encoded_on_its_way_back) {
  std::optional<Result<Sample>> got;
  const Store store{.reply = Reply<Sample>([&](Result<Sample> answer) { got = answer; })};
  const Sample sent = full_sample();
  mail::decode<Store>(mail::encode(store))->reply.answer(sent);
  ASSERT_TRUE(got && got->ok());
  EXPECT_EQ(*(*got)->status, *sent.status);
  EXPECT_NE((*got)->status, sent.status) << "the answer was passed on without being encoded";
}

TEST(Mail, a_decoded_reply_that_is_dropped_leaves_the_answer_to_the_original) {
  std::vector<Code> got;
  Store store{.reply = Reply<Sample>([&](auto answer) { got.push_back(answer.status().code()); })};
  EXPECT_TRUE(mail::decode<Store>(mail::encode(store)).ok());
  EXPECT_TRUE(got.empty());
  store = {};
  EXPECT_EQ(got, std::vector{Code::unavailable});
}

TEST(Mail, a_trace_omits_secrets_and_data) {
  Sample sample = full_sample();
  sample.children.clear();
  sample.status = nullptr;
  sample.name = "a\n\"b";
  EXPECT_EQ(mail::render(sample),
            R"((flag = true, small = -3, port = 443, ratio = 0.500000, colour = darkGreen, )"
            R"(name = "a\x0a\"b", blob = <3 bytes>, password = <secret>, timeout = 0, )"
            R"(ports = [80, 8080], labels = [(key = "a", value = ["x", ""]), )"
            R"((key = "b", value = [])], children = [], shape = (radius = 7), status = null))");
  Store store;
  store.object.data["token"] = "hunter2";
  EXPECT_EQ(mail::render(SampleMail(store)),
            "(store = (object = <ConfigMap>, counter = <handle>, reply = <handle>))");
  EXPECT_EQ(mail::member_name(SampleMail(Tick{})), "tick");
}

TEST(Mail, a_trace_of_a_large_message_is_short) {
  Sample sample{.name = std::string(100'000, 'x')};
  sample.children.assign(1000, sample);
  EXPECT_EQ(mail::render(sample).size(), mail::rendered_bytes_max + 3);
}

class SampleActor final : public Actor<SampleActor, SampleMail> {
 public:
  using Actor::Actor;
  void on(const Tick&) {}
  void on(const Introduce&) {}
  void on(const Store& m) { received = &m; }
  const Store* received = nullptr;
};

// ctest runs this test with and without the variable.
TEST(Switch, an_actor_gets_the_value_that_was_sent_unless_messages_are_encoded) {
  Context context({});
  SampleActor actor(context);
  const MailLetter<SampleMail> letter(Store{});
  actor.receive(letter);
  ASSERT_TRUE(actor.received);
  EXPECT_EQ(actor.received == &std::get<Store>(letter.mail), !getenv("SHOAL_ENCODE_MESSAGES"));
  EXPECT_EQ(letter.render(), mail::render(letter.mail));
}

}  // namespace
}  // namespace shoal::mail::sample
