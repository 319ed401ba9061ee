/* A module's own version of a library that the server is linked with, too. */
__attribute__((visibility("default"))) unsigned XXH_versionNumber(void) { return 4242; }
