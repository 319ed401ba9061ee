"""Reference data for tests, which the installed Redis and Valkey write during the build.

@peers links to the place of each peer's program, even if the program is missing. Bazel watches
these places, so it writes the data again exactly when a peer appears, changes or disappears.
The scripts are in e2e/peer_data. C++ tests find the data with bazel/peer_data.h.
"""

_PYTHON = ["/usr/bin/python3", "-B", "-m", "peer_data.main"]

_PEER = """
filegroup(name = "{0}_program", srcs = glob(["{0}/*"]), visibility = ["//visibility:public"])
"""

def _peers_impl(ctx):
    # Bazel runs this rule again when a file changes whose label it resolved.
    ctx.path(Label("@//e2e:harness/settings.py"))
    e2e = ctx.path(Label("@//e2e:peer_data/peers.py")).dirname.dirname
    result = ctx.execute(_PYTHON + ["locate"], environment = {"PYTHONPATH": str(e2e)})
    if result.return_code != 0:
        fail("cannot locate the peers: " + result.stderr)
    programs = json.decode(result.stdout)
    for peer, program in programs.items():
        # The link keeps the program's name, because Redis selects its mode by that name.
        ctx.symlink(program, "{}/{}".format(peer, ctx.path(program).basename))
    ctx.file("BUILD", "".join([_PEER.format(peer) for peer in programs]))

peers = repository_rule(
    implementation = _peers_impl,
    environ = ["HOME", "XDG_CACHE_HOME"],
    local = True,
    doc = "One target for each peer. It holds the peer's program, or nothing.",
)

def peer_data(name, peers, files):
    """Writes one set of data to the folder peer_data/NAME.

    The folder also gets the file skip_reason. If a peer is missing, that file says how to install
    it, and the other files are empty.

    Args:
      name: a set that e2e/peer_data/main.py knows.
      peers: the peers that the set needs, as e2e/peer_data/peers.py names them.
      files: the files of the set.
    """
    programs = ["@peers//:{}_program".format(peer) for peer in peers]
    native.genrule(
        name = "peer_" + name,
        testonly = True,
        srcs = programs,
        outs = ["peer_data/{}/{}".format(name, file) for file in files + ["skip_reason"]],
        cmd = "PYTHONPATH=e2e {} write {} --outputs $(OUTS) --programs $(SRCS)".format(
            " ".join(_PYTHON),
            name,
        ),
        tools = [":peer_scripts"],
        visibility = ["//visibility:public"],
    )
