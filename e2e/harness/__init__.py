"""What every end-to-end test stands on: processes, nodes, clusters, a RESP client, waiting.

Importing it hides the machine's own AWS account from all processes that tests start.
"""

import os

# An environment that does not derive from this process's one needs this variable, too.
NO_METADATA = {"AWS_EC2_METADATA_DISABLED": "true"}
# Starts a command without this process's variables.
EMPTY_ENV = ("env", "-i", *map("=".join, NO_METADATA.items()))

for _name in [name for name in os.environ if name.startswith("AWS_")]:
    del os.environ[_name]
os.environ.update(NO_METADATA, AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull)
