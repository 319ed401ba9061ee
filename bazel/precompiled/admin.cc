// The headers that most of admin includes; see BUILD.

#include "admin/view/cluster_view.h"
#include "admin/view/ownership_text.h"
