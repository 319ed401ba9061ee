#include "node/replication/plain_stream.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/persist/aof_commands.h"
#include "node/resp/request_text.h"

namespace slotmesh::node {
namespace {

std::string Request(std::initializer_list<std::string_view> words) {
  std::string text;
  AppendRequest(text, Args(words.begin(), words.size()));
  return text;
}

// The names of the commands; the text must consist of whole ones.
std::vector<std::string> Names(const std::string& text) {
  AofCommands commands(text, 0);
  std::vector<std::string_view> words;
  std::vector<std::string> names;
  while (commands.Next(&words) == AofCommands::Step::kCommand) names.emplace_back(words[0]);
  EXPECT_EQ(commands.position(), text.size());
  return names;
}

TEST(PlainStreamTest, ABlankHasAnyLength) {
  for (const size_t around : {40, 110, 1010, 10'020, 100'020}) {
    for (size_t length = around - 5; length < around + 30; ++length) {
      const std::string blank = PlainStream::Blank(length);
      EXPECT_EQ(blank.size(), length);
      for (const std::string& name : Names(blank)) EXPECT_EQ(name, "PING");
    }
  }
}

TEST(PlainStreamTest, WhatOnlyTheClusterUnderstandsIsBlankHoweverItComes) {
  const std::string plan(40, 'a');
  const std::string set = Request({"SET", "key", "value"});
  const std::string text = set + Request({"CLUSTER", "STAGED", plan, "BEGIN", "v", "0-5"}) + set +
                           Request({"CLUSTER", "STAGED", plan, "DATA", std::string(5000, '\r')}) +
                           Request({"CLUSTER", "STAGED", plan, "DROP"}) + set;
  for (const size_t piece : {size_t{1}, size_t{7}, size_t{100}, text.size()}) {
    PlainStream stream;
    std::string out;
    for (size_t at = 0; at < text.size(); at += piece) out += stream.Take(text.substr(at, piece));
    EXPECT_EQ(out.size(), text.size());
    std::string changes;
    for (const std::string& name : Names(out)) changes += name == "PING" ? "" : name + " ";
    EXPECT_EQ(changes, "SET SET SET ");
    EXPECT_FALSE(stream.needs_copy());
  }
}

TEST(PlainStreamTest, SlotsThatComeOrGoNeedACopy) {
  const std::string set = Request({"SET", "key", "value"});
  for (const std::string& command :
       {Request({"CLUSTER", "FLUSHSLOT", "7"}),
        Request({"CLUSTER", "STAGED", std::string(40, 'a'), "ADOPT"})}) {
    PlainStream stream;
    EXPECT_EQ(stream.Take(absl::StrCat(set, command, set)), set);
    EXPECT_TRUE(stream.needs_copy());
    EXPECT_EQ(stream.Take(set), "");
  }
}

}  // namespace
}  // namespace slotmesh::node
