// RedisModuleIO: what a callback of a data type reads from or writes to.
//
// On the stack of the call; engine thread only. A value that cannot be read, and whatever is asked
// for behind it, reads as nothing: zero, or an empty string, which a module can handle that does
// not ask for errors. Whoever made it looks at `error` afterwards.
#ifndef SLOTMESH_MODULES_IO_H_
#define SLOTMESH_MODULES_IO_H_

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/types/span.h"
#include "modules/context.h"
#include "modules/data_type.h"
#include "node/codec/module_items.h"
#include "node/codec/rdb_reader.h"
#include "node/codec/rdb_writer.h"

struct RedisModuleIO {
  using Emit = absl::FunctionRef<void(absl::Span<const std::string_view>)>;

  // The data type or metadata class whose callback runs.
  struct Owner {
    Owner(const RedisModuleType& type) : module(type.module), name(type.name()) {}
    Owner(slotmesh::modules::Module* whose, std::string_view called)
        : module(whose), name(called) {}

    slotmesh::modules::Module* module;
    std::string_view name;
  };

  RedisModuleIO(const Owner& of, slotmesh::node::RdbReader& from)
      : owner(of), reader(&from), name(from.place().key), database(from.place().database) {}
  RedisModuleIO(const Owner& of, slotmesh::node::RdbWriter& to)
      : owner(of), writer(&to), name(to.place().key), database(to.place().database) {}
  RedisModuleIO(const Owner& of, const slotmesh::node::KeyPlace& place, Emit* to)
      : owner(of), emit(to), name(place.key), database(place.database) {}

  // Ready for the next part; null if nothing may be written.
  slotmesh::node::RdbWriter* Begin(slotmesh::node::ModuleItem opcode);
  // Sets `error` unless the next item has this opcode. kUnsigned also accepts kSigned.
  bool Expect(slotmesh::node::ModuleItem opcode);
  // What could not be read.
  void Fail() { error = true; }

  const Owner owner;
  slotmesh::node::RdbReader* reader = nullptr;
  slotmesh::node::RdbWriter* writer = nullptr;
  Emit* emit = nullptr;
  slotmesh::modules::DetachedStrings* detached = nullptr;  // Those that are still to be read.
  slotmesh::modules::LazyName name;
  int database;
  bool error = false;
  std::string header;  // Written before the first part, if there is one.
  std::unique_ptr<RedisModuleCtx> ctx;
};

#endif  // SLOTMESH_MODULES_IO_H_
