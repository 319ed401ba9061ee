# Notes of the reference on users, secrets and TLS.

tool:
  users:
    - >-
      A restarted node applies its stored users before it opens a port. It shows no keys until it
      has the latest change.
    - >-
      A node that lacks a module skips the rules for its commands.
    - >-
      Without the cluster's secret, a user of the tool can run 32 requests at a time on each node.
      It has no right to a command that `rename-command` hides.
    - >-
      The administrator that the cluster protects from a lockout is an enabled user who can log in,
      and may run `ACL SETUSER`, `CONFIG GET` and `CLUSTER NODES`.
  config clear:
    - >-
      Search indexes stay. The command refuses if a live member would be left without a password.
  secret rotate:
    - >-
      A secret has 32 to 512 printable characters without spaces. A member can still restart with
      the retired `cluster-secret` in its file.
  init:
    - >-
      With `--certificates`, each certificate must be valid for servers and clients, and name its
      host's address.
    - >-
      Prometheus needs `ca.crt` and `prometheus.password` beside the generated configuration.
    - >-
      Once the cluster is formed, its folder has `prometheus.yml`, `alerts.yml` and `targets.yml`.
      The command always rewrites the last, and the others only if you have not edited them.
  users import:
    - >-
      The command sets all users of the file in one change, and keeps the others. It reports a
      faulty line in the words of `ACL LOAD`.

directives:
  cluster-secret:
    - >-
      The members agree on a secret before `create`, `add-node` or `dev up` returns, and before a
      declared cluster has slots. Otherwise they agree once no member has joined, left or restarted
      for ten seconds. Slot moves and members of an older version delay this.
    - >-
      A member that was down fetches the secret with its `requirepass` or `masterauth`. If neither
      works, send another member `CLUSTER MEET` with its address. `CLUSTER MEET` on a new node needs
      an administrator's password in one of the two.
    - >-
      `CONFIG GET` never shows the secret for a pattern.
  cluster-wide-changes:
    - >-
      A client may send a change to every node, because the same `ACL SETUSER` within 10 seconds
      counts once. In a transaction that uses keys, the change fails at `EXEC` while the other
      commands run.
    - >-
      Calls by modules, and directives that cannot be shared, still change one node. So does this
      directive itself, unless the cluster has set it.
  tls-cluster:
    - >-
      The bus listens on `tls-port` + 10000. gRPC's log line "No match found for server name" is
      harmless.
  tls-port:
    - >-
      Requests take priority over handshakes. An unfinished handshake counts against `maxclients`
      until `timeout` closes it.
  tls-session-caching:
    - >-
      A session resumes only at the same node, until that node restarts or reloads its certificates.
  tls-ca-cert-file:
    - >-
      `INFO tls` shows the CA that expires first. It does not cover `tls-ca-cert-dir`.

findings:
  password-only-shared:
    - >-
      An emptied node learns that it needs a password from its ledger, from a seed of its declared
      cluster, or when a member contacts it. That contact takes a few seconds, and fails if the node
      has a retired secret.
    - >-
      The node then disables `default` and turns on `http-auth` until it has the shared users. To
      use it elsewhere, remove the missing member and restart the node.
  users-differ:
    - >-
      Passwords are compared only for an administrator, and only if the cluster has a secret.
  rotation-unfinished:
    - >-
      The finding appears only a node timeout after the rotation has stopped.
