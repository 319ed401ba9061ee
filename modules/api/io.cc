// Parts of values in files and payloads, and commands in files of commands.
#include "modules/io.h"

#include <cerrno>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "modules/api/groups.h"
#include "modules/api/text.h"
#include "modules/modules.h"
#include "modules/process.h"
#include "modules/string.h"
#include "modules/words.h"
#include "node/codec/module_items.h"
#include "node/resp/numbers.h"
#include "slots/base/check.h"
#include "slots/base/strings.h"

namespace slotmesh::modules {
namespace {

// --- Writing. ---

void SaveUnsigned(RedisModuleIO* io, uint64_t value) noexcept {
  if (node::RdbWriter* writer = io->Begin(node::ModuleItem::kUnsigned)) writer->Length(value);
}
void SaveSigned(RedisModuleIO* io, int64_t value) noexcept {
  const ClusterView* cluster = TheModules().cluster();
  const bool old_readers = cluster != nullptr && cluster->protocol() < node::kModuleValuesProtocol;
  if (node::RdbWriter* writer =
          io->Begin(old_readers ? node::ModuleItem::kSigned : node::ModuleItem::kUnsigned)) {
    writer->Length(static_cast<uint64_t>(value));
  }
}
void SaveStringBuffer(RedisModuleIO* io, const char* bytes, size_t size) noexcept {
  if (node::RdbWriter* writer = io->Begin(node::ModuleItem::kString)) {
    writer->StreamString({bytes, size});
  }
}
void SaveString(RedisModuleIO* io, RedisModuleString* string) noexcept {
  SaveStringBuffer(io, string->view().data(), string->view().size());
}
void SaveDouble(RedisModuleIO* io, double value) noexcept {
  if (node::RdbWriter* writer = io->Begin(node::ModuleItem::kDouble)) writer->BinaryDouble(value);
}
void SaveFloat(RedisModuleIO* io, float value) noexcept {
  char bytes[sizeof(value)];
  std::memcpy(bytes, &value, sizeof(value));
  if (node::RdbWriter* writer = io->Begin(node::ModuleItem::kFloat))
    writer->Raw({bytes, sizeof(bytes)});
}
// As a text with all its bits.
void SaveLongDouble(RedisModuleIO* io, long double value) noexcept {
  char text[64];
  const int size = std::snprintf(text, sizeof(text), "%La", value);
  SaveStringBuffer(io, text, static_cast<size_t>(size));
}

// --- Reading. ---

uint64_t LoadUnsigned(RedisModuleIO* io) noexcept {
  uint64_t value = 0;
  if (io->Expect(node::ModuleItem::kUnsigned) && !io->reader->Length(&value)) io->Fail();
  return io->error ? 0 : value;
}

int64_t LoadSigned(RedisModuleIO* io) noexcept { return static_cast<int64_t>(LoadUnsigned(io)); }

// The next string of a value; empty after an error.
struct LoadedText {
  explicit LoadedText(RedisModuleIO* io) {
    if (io->Expect(node::ModuleItem::kString) && !io->reader->String(&view, &scratch)) io->Fail();
    if (io->error) {
      view = {};
    } else if (io->detached != nullptr && !io->detached->empty() &&
               io->detached->front().position == io->reader->position()) {
      detached = std::move(io->detached->front());
      io->detached->pop_front();
      view = {detached.bytes.get(), detached.size};
    }
  }

  std::string_view view;
  std::string scratch;
  DetachedString detached;
};

std::string LoadText(RedisModuleIO* io) {
  LoadedText text(io);
  return text.view.data() == text.scratch.data() ? std::move(text.scratch) : std::string(text.view);
}
// Who asks for errors gets a null for what cannot be read.
bool TellsOfErrors(const RedisModuleIO* io) {
  return io->error && io->owner.module->HasOption(Module::kHandlesIoErrors);
}
RedisModuleString* LoadString(RedisModuleIO* io) noexcept {
  std::string text = LoadText(io);
  return TellsOfErrors(io) ? nullptr : new RedisModuleString(std::move(text));
}
char* LoadStringBuffer(RedisModuleIO* io, size_t* size) noexcept {
  LoadedText text(io);
  const size_t length = text.view.size();
  if (size != nullptr) *size = length;
  if (TellsOfErrors(io)) return nullptr;
  if (text.detached.bytes != nullptr) return text.detached.bytes.release();
  // No terminator: modules keep these buffers, and one more byte can mean the next size class.
  char* bytes = static_cast<char*>(length == 0 ? std::calloc(1, 1) : std::malloc(length));
  CHECK(bytes != nullptr);
  text.view.copy(bytes, length);
  return bytes;
}
double LoadDouble(RedisModuleIO* io) noexcept {
  double value = 0;
  if (io->Expect(node::ModuleItem::kDouble) && !io->reader->BinaryDouble(&value)) io->Fail();
  return io->error ? 0 : value;
}
float LoadFloat(RedisModuleIO* io) noexcept {
  float value = 0;
  std::string_view bytes;
  if (!io->Expect(node::ModuleItem::kFloat)) return 0;
  if (!io->reader->Raw(sizeof(value), &bytes)) {
    io->Fail();
    return 0;
  }
  std::memcpy(&value, bytes.data(), sizeof(value));
  return value;
}
long double LoadLongDouble(RedisModuleIO* io) noexcept {
  const std::string text = LoadText(io);
  char* end = nullptr;
  const long double value = std::strtold(text.c_str(), &end);
  if (text.empty() || *end != '\0') io->Fail();
  return io->error ? 0 : value;
}
int IsIOError(RedisModuleIO* io) noexcept { return io->error ? 1 : 0; }

// --- Files of commands. ---

void RefuseToEmit(RedisModuleIO* io, std::string_view why) {
  TheModules().host().log.Warning(
      StrCat("The module type '", io->owner.name,
             "' writes to the append-only file what is no command: ", why));
  io->Fail();
  errno = EINVAL;
}

void EmitAOF(RedisModuleIO* io, const char* name, const char* format, ...) noexcept {
  if (io->error || io->emit == nullptr) return;
  if (TheModules().engine().registry.Find(name) == nullptr) {
    return RefuseToEmit(io, StrCat("unknown command '", name, "'"));
  }
  FormattedWords request;
  va_list args;
  va_start(args, format);
  const bool readable = request.Read(name, format, args);
  va_end(args);
  if (!readable) return RefuseToEmit(io, StrCat("wrong format '", format, "'"));
  (*io->emit)(request.words());
}

// --- Around it. ---

RedisModuleCtx* GetContextFromIO(RedisModuleIO* io) noexcept {
  if (io->ctx == nullptr) {
    io->ctx = std::make_unique<RedisModuleCtx>(TheModules(), io->owner.module,
                                               RedisModuleCtx::Kind::kOfIo, nullptr);
  }
  return io->ctx.get();
}
const RedisModuleString* GetKeyNameFromIO(RedisModuleIO* io) noexcept { return io->name.get(); }
int GetDbIdFromIO(RedisModuleIO* io) noexcept { return io->database; }

void LogIOError(RedisModuleIO* io, const char* level, const char* format, ...) noexcept {
  va_list args;
  va_start(args, format);
  WriteLog(io->owner.module, level, FormatText(format, args));
  va_end(args);
}

const ApiEntry kIoFunctions[] = {
    {"SaveUnsigned", &SaveUnsigned},
    {"SaveSigned", &SaveSigned},
    {"SaveString", &SaveString},
    {"SaveStringBuffer", &SaveStringBuffer},
    {"SaveDouble", &SaveDouble},
    {"SaveFloat", &SaveFloat},
    {"SaveLongDouble", &SaveLongDouble},
    {"LoadUnsigned", &LoadUnsigned},
    {"LoadSigned", &LoadSigned},
    {"LoadString", &LoadString},
    {"LoadStringBuffer", &LoadStringBuffer},
    {"LoadDouble", &LoadDouble},
    {"LoadFloat", &LoadFloat},
    {"LoadLongDouble", &LoadLongDouble},
    {"IsIOError", &IsIOError},
    {"EmitAOF", &EmitAOF},
    {"GetContextFromIO", &GetContextFromIO},
    {"GetKeyNameFromIO", &GetKeyNameFromIO},
    {"GetDbIdFromIO", &GetDbIdFromIO},
    {"LogIOError", &LogIOError},
};

}  // namespace

ApiGroup IoFunctions() { return kIoFunctions; }

}  // namespace slotmesh::modules
