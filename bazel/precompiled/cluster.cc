// The files of link.cc, for the cluster code that also uses the engine; see BUILD.

#include "node/cluster/link/peers.h"
#include "slots/ledger/required_modules.h"
