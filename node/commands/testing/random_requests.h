// Requests of any command at random, made from what its row says of its arguments: for tests that
// want everything that can be written, and commands that are yet to come too.
//
// Few keys, fields, members and ids, so that requests meet the same ones again. Most requests are
// good ones, some are not. The same random numbers give the same requests. Not thread-safe.
#ifndef SLOTMESH_NODE_COMMANDS_TESTING_RANDOM_REQUESTS_H_
#define SLOTMESH_NODE_COMMANDS_TESTING_RANDOM_REQUESTS_H_

#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "absl/types/span.h"
#include "node/registry/argument_notation.h"
#include "node/registry/command_spec.h"

namespace slotmesh::node {

class RandomRequests {
 public:
  using Words = std::vector<std::string>;
  struct Options {
    uint64_t keys = 4;  // Of each type.
    int databases = 3;
    int64_t now_ms = 0;
    bool reads = false;  // Rows that only read, too.
    // A payload for RESTORE.
    std::function<std::string()> payload = nullptr;
  };
  RandomRequests(std::mt19937_64& random, Options options)
      : random_(random), options_(std::move(options)), begin_ms_(options_.now_ms) {}

  // Rows that write (or also those that read), subcommands too, become ones to choose from.
  void Add(absl::Span<const CommandSpec> rows);
  struct Row {
    Words name;
    const CommandSpec* spec;
    std::vector<Argument> arguments;
  };
  const std::vector<Row>& rows() const { return rows_; }

  // Of rows()[which].
  Words Next(size_t which);
  void set_now(int64_t now_ms) { options_.now_ms = now_ms; }

 private:
  uint64_t Pick(uint64_t n) { return random_() % n; }
  std::string Number(uint64_t n) { return std::to_string(Pick(n)); }
  void AddRow(const CommandSpec& row, const Words& container);
  // `repeats`: how often arguments come that may come several times, by whose number is told.
  void AddAll(const std::vector<Argument>& arguments, const CommandSpec& row, Words* words);
  void AddOne(const Argument& argument, const CommandSpec& row, uint64_t repeats, Words* words);
  std::string Word(const Argument& argument, const CommandSpec& row, uint64_t repeats);
  std::string Key(std::string_view group);
  std::string Integer(std::string_view name);
  std::string Double(std::string_view name);
  std::string Text(std::string_view name);
  std::string Value();
  std::string Id();
  std::string Bound();

  std::mt19937_64& random_;
  Options options_;
  const int64_t begin_ms_;
  std::vector<Row> rows_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_TESTING_RANDOM_REQUESTS_H_
