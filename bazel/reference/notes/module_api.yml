directives:
  loadmodule:
    - >-
      A module gets the server's shared libstdc++, libgcc_s, OpenSSL 3, zlib, LuaJIT, xxHash, liblzf
      and prometheus-cpp, even if it ships its own files. Without `/proc`, their symbols also
      override the module's.
