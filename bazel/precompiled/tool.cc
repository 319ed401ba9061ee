// The headers that the users of the Admin service include; see BUILD.

#include "admin/rpc/client.h"
#include "admin/view/json_output.h"
