#include "node/process/signal_context.h"

#include <ucontext.h>

#include <cstdio>
#include <iterator>

namespace slotmesh::node {
namespace {

const mcontext_t& Machine(const void* context) {
  return static_cast<const ucontext_t*>(context)->uc_mcontext;
}

}  // namespace

#if defined(__x86_64__)

uintptr_t InstructionAddress(const void* context) {
  return static_cast<uintptr_t>(Machine(context).gregs[REG_RIP]);
}

void ForEachRegister(const void* context, RegisterVisitor visit) {
  struct Register {
    const char* name;
    int index;
  };
  constexpr Register kRegisters[] = {
      {"RIP", REG_RIP}, {"RSP", REG_RSP}, {"RBP", REG_RBP}, {"EFL", REG_EFL}, {"RAX", REG_RAX},
      {"RBX", REG_RBX}, {"RCX", REG_RCX}, {"RDX", REG_RDX}, {"RDI", REG_RDI}, {"RSI", REG_RSI},
      {"R8", REG_R8},   {"R9", REG_R9},   {"R10", REG_R10}, {"R11", REG_R11}, {"R12", REG_R12},
      {"R13", REG_R13}, {"R14", REG_R14}, {"R15", REG_R15},
  };
  for (const Register& one : kRegisters) {
    visit(one.name, static_cast<uint64_t>(Machine(context).gregs[one.index]));
  }
}

#elif defined(__aarch64__)

uintptr_t InstructionAddress(const void* context) { return Machine(context).pc; }

void ForEachRegister(const void* context, RegisterVisitor visit) {
  const mcontext_t& machine = Machine(context);
  visit("PC", machine.pc);
  visit("SP", machine.sp);
  visit("PSTATE", machine.pstate);
  for (size_t i = 0; i < std::size(machine.regs); ++i) {
    char name[8];
    std::snprintf(name, sizeof(name), "X%zu", i);
    visit(name, machine.regs[i]);
  }
}

#else
#error "slotmesh supports x86-64 and arm64."
#endif

}  // namespace slotmesh::node
