// Reads the processor's registers from the context that a signal handler gets, on x86-64 and arm64.
//
// `context` is the handler's third argument. The functions are async-signal-safe.
#ifndef SLOTMESH_NODE_PROCESS_SIGNAL_CONTEXT_H_
#define SLOTMESH_NODE_PROCESS_SIGNAL_CONTEXT_H_

#include <cstdint>

#include "absl/functional/function_ref.h"

namespace slotmesh::node {

// The address of the instruction that the signal interrupted.
uintptr_t InstructionAddress(const void* context);

// Visits the program counter, the stack pointer, the flags and the general registers.
using RegisterVisitor = absl::FunctionRef<void(const char* name, uint64_t value)>;
void ForEachRegister(const void* context, RegisterVisitor visit);

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PROCESS_SIGNAL_CONTEXT_H_
