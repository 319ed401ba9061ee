/* Linker version script of a module: the server sees the entry points and nothing else, so the
   module keeps its own operator new and its functions collide with nobody's. */
{
  global:
    RedisModule_On*;
    ValkeyModule_On*;
  local:
    *;
};
