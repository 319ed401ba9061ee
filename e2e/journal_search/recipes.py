"""The writes that e2e/differential does not generate, and the rows that the search leaves out.

A recipe is `PREPARATION => WRITE`, or only the write. The preparation runs before the move, so its
keys must reach the target through the snapshot. Each part has commands with "; " between them.

    @name    a key of this write alone        ~name    a key that the writes of its slot share
    ^name    a key in the other moving slot   !name    a key in a slot that stays
    a|b|     one of these words, or none      a,b      two words within such a choice
    #        a small number                   <name>   a word that workload.py provides
"""

from collections.abc import Mapping

_ABORTS = "it aborts the moves of the keys that it flushes or swaps (SAFETY 21)"
EXCLUDED = {
    "FLUSHALL": _ABORTS,
    "SWAPDB": _ABORTS,
    "CLUSTER FLUSHSLOT": _ABORTS,
    "SFLUSH": _ABORTS,
    "TRIMSLOTS": "it removes only keys of slots that the node does not own",
    "CLUSTER SETSLOT": "it changes the ledger, and is refused for a moving slot",
    "CLUSTER STAGED": "only a move writes it into the journal, as each move of the search does",
    "SERVERBACKUP MODULEDATA": "it loads a module's auxiliary data, which no move carries",
    "FUNCTION TRY": "it rolls back all of its writes",
    "SCRIBE.HOLD": "it writes nothing, and only delays the walk",
}

_STREAM = "XADD @s 1 f v; XADD @s 2 f v; XGROUP CREATE @s g 0; XREADGROUP GROUP g c STREAMS @s >"
_REFERENCES = "KEEPREF|DELREF|ACKED|"
_LIST = "RPUSH @ids a b c; MSET @price:a 3 @price:b 1 @price:c 2 @name:a x @name:b y @name:c z"
_HASHES = "RPUSH @ids a b; HSET @item:a price 2 name x; HSET @item:b price 1 name y"
_DOCUMENT = 'JSON.SET @j $ {"n":2}'
_RULE = "TS.CREATE @t; TS.ADD @s 1 1; TS.CREATERULE @s @t AGGREGATION avg 10; TS.ADD @s 12 2"
_LISTS = "RPUSH @l a b c; EXPIRE @l 1000; RPUSH @old x"
_ENDS = "LEFT|RIGHT LEFT|RIGHT"
_BATCH = "COUNT|EXACTLY 1|2|3 OBO|BULK"
_RANKINGS = "ZADD @z 0.1 a 2 b inf c; ZADD @old 7 a 2 b"

# The result of these depends only on the data, so a twin that gets them ends with the same values.
REPEATABLE: Mapping[str, tuple[str, ...]] = {
    "ARSET": ("ARSET ~array #|70000 x #|",),
    "ARMSET": ("ARMSET ~array # x # y",),
    "ARINSERT": ("ARINSERT ~array # x|",),
    "ARRING": ("ARRING ~ring 3|5 # x|",),
    "ARSEEK": ("ARSEEK ~array #",),
    "ARDEL": ("ARDEL ~array # #",),
    "ARDELRANGE": ("ARDELRANGE ~array # #",),
    "VADD": ("VADD ~vectors VALUES 2 # 1.5 # CAS| SETATTR,{}|",),
    "VREM": ("VREM ~vectors #",),
    "VSETATTR": ('VSETATTR ~vectors # {"n":1}|{}',),
    "DELEX": ("SET @a 1 => DELEX @a IFEQ,1|IFNE,2|IFEQ,2|",),
    "DELIFEQ": ("SET @a 1 => DELIFEQ @a 1",),
    "INCREX": ("INCREX ~number BYINT,#|BYFLOAT,0.1| SATURATE,UBOUND,9| EX,1000|PERSIST|",),
    "GETDEL": ("SET @a 1 => GETDEL @a",),
    "PERSIST": ("SET @a 1 EX 1000 => PERSIST @a",),
    "GETEX": ("SET @a 1 EX 1000 => GETEX @a PERSIST|EX,2000",),
    "HPERSIST": ("HSETEX @h EX 1000 FIELDS 1 f v => HPERSIST @h FIELDS 1 f",),
    "HGETEX": ("HSET @h f v => HGETEX @h EX 1000 FIELDS 1 f",),
    "HIMPORT SET": ("HSETEX @h EX 1000 FIELDS 1 f v => HIMPORT SET @h|@new fields # x",),
    "LREM": ("RPUSH @l a b a => LREM @l -1|0|1 a",),
    "ZREMRANGEBYRANK": ("ZADD @z 1 a 2 b => ZREMRANGEBYRANK @z 0 0|1",),
    "LMOVEM": (f"{_LISTS} => LMOVEM @l @l|@old|@new {_ENDS} {_BATCH}",),
    "BLMOVEM": (f"{_LISTS} => BLMOVEM @l @l|@old|@new {_ENDS} 0.001 {_BATCH}",),
    "ZMOVE": (f"{_RANKINGS} => ZMOVE @z @old|@new MIN|MAX|BYSCORE,(0.1,inf COUNT,2|COUNT,9|",),
    "BZMOVE": (f"{_RANKINGS} => BZMOVE @z @old|@new MIN|MAX 0.001 COUNT,2|COUNT,9|",),
    "ZMOVEMEMBER": (f"{_RANKINGS} => ZMOVEMEMBER @z @old|@new NX|XX| MEMBERS 3 c b a|d",),
    "GEOADD": ("GEOADD @g 1 1 a => GEOADD @g 2 2 a|b",),
    "GEORADIUS": ("GEOADD @g 1 1 a => GEORADIUS @g 1 1 9 km STORE|STOREDIST @out",),
    "GEORADIUSBYMEMBER": ("GEOADD @g 1 1 a => GEORADIUSBYMEMBER @g a 9 km STORE|STOREDIST @out",),
    "BITFIELD": ("SET @a 1 => BITFIELD @a INCRBY u8 # 1",),
    "PFCOUNT": ("PFADD @h a b => PFCOUNT @h",),
    "PFDEBUG": ("PFADD @h a b => PFDEBUG TODENSE|GETREG @h",),
    "COPY": ("RPUSH @a x; SET @b 1 => COPY @a @b|@c REPLACE",),
    "SORT": (
        f"{_LIST} => SORT @ids BY @price:* GET,@name:*|GET,@name:*,GET,@price:*| STORE @out",
        f"{_HASHES} => SORT @ids BY @item:*->price GET @item:*->name STORE @out",
    ),
    "RESTORE": ("RESTORE @a 0|500000 <payload> REPLACE",),
    "RESTORE-ASKING": ("RESTORE-ASKING @a 0|500000 <payload> REPLACE",),
    "SERVERBACKUP JOIN": ("RPUSH @pieces <payload> => SERVERBACKUP JOIN @pieces @a",),
    "XACK": (f"{_STREAM} => XACK @s g 1",),
    "XACKDEL": (f"{_STREAM} => XACKDEL @s g {_REFERENCES} IDS 2 1 2|3",),
    "XDELEX": (f"{_STREAM} => XDELEX @s KEEPREF|DELREF| IDS 1 1|2",),
    "XNACK": (f"{_STREAM} => XNACK @s g SILENT|FAIL|FATAL IDS 1 1 RETRYCOUNT,#| FORCE|",),
    "XTRIM": (f"{_STREAM} => XTRIM @s MAXLEN 0|1 {_REFERENCES}",),
    "XCLAIM": (f"{_STREAM} => XCLAIM @s g d 0 1 JUSTID|",),
    "XAUTOCLAIM": (f"{_STREAM}; XDEL @s 2|3 => XAUTOCLAIM @s g d 0 0 JUSTID|",),
    "XREADGROUP": (
        f"{_STREAM}; XADD @s 3 f v => XREADGROUP GROUP g c|d NOACK| STREAMS @s >",
        f"{_STREAM}; XADD @s 3 f v; XADD @s 4 f v => "
        "XREADGROUP GROUP g d MAXCOUNT|MAXSIZE 1 STREAMS @s >",
    ),
    "XGROUP CREATECONSUMER": (f"{_STREAM} => XGROUP CREATECONSUMER @s g d",),
    "XCFGSET": (f"{_STREAM} => XCFGSET @s IDMP-DURATION,1000|IDMP-MAXSIZE,7",),
    "XIDMPRECORD": (f"{_STREAM} => XIDMPRECORD @s producer # 1-0",),
    "JSON.NUMPOWBY": (f"{_DOCUMENT} => JSON.NUMPOWBY @j $.n 2|3",),
    "BF.LOAD": ("BF.LOAD @f <valkey-filter>",),
    "BF.LOADCHUNK": ("BF.LOADCHUNK @f 1 <bloom-header>",),
    "CF.LOADCHUNK": ("CF.LOADCHUNK @f 1 <cuckoo-header>",),
    "TS.ADD": (f"{_RULE} => TS.ADD @s 3|15|25 #",),
    "TS.DEL": (f"{_RULE}; TS.ADD @s 25 3 => TS.DEL @s 0|20 15|30",),
    "TS.DELETERULE": (f"{_RULE} => TS.DELETERULE @s @t",),
    "RENAME": (f"{_RULE} => RENAME @s|@t @new",),
    "EVAL": ("SET @a # => EVAL <append-script> 1 @b @a",),
    "EVALSHA": ("SET @a # => EVALSHA <append-hash> 1 @b @a",),
    "FCALL": ("SET @a # => FCALL append 1 @b @a",),
    "SCRIBE.PUSH": ("SCRIBE.PUSH ~pushed",),
    # The module's notification handler and its job write after each RPUSH to this list.
    "SCRIBE.CALL": ("SCRIBE.CALL ~list:called RPUSH ~list:called #", "RPUSH ~list:called #"),
    "SCRIBE.COPY": ("SET @a # => SCRIBE.COPY @b @a",),
    "SCRIBE.RERUN": ("SADD @a 1 2; SADD @b # => SCRIBE.RERUN @c SUNIONSTORE @c @a @b",),
    "SCRIBE.ATTEMPT": ("SCRIBE.ATTEMPT ~attempts",),
    "SCRIBE.LATER": ("SCRIBE.LATER ~waited",),
}

_SOON = "1|5|30"
_DURING_THE_MOVE = "50|150|400"
# These depend on chance or time, use more than one slot or database, or are large.
UNREPEATABLE: Mapping[str, tuple[str, ...]] = {
    "SET": (f"SET @a 1 PX {_SOON}",),
    "INCR": (f"SET @a 5 PX {_DURING_THE_MOVE} => INCR @a", "SET @a 5 PX 1 => INCR @a"),
    "PEXPIRE": (f"RPUSH @l x => PEXPIRE @l {_SOON}",),
    "HPEXPIRE": (f"HSET @h f 1 g 2 => HPEXPIRE @h {_SOON} FIELDS 1,f|2,f,g",),
    "HINCRBY": (f"HSET @h g 1; HSETEX @h PX 1|{_DURING_THE_MOVE} FIELDS 1 f 5 => HINCRBY @h f 1",),
    "SUNIONSTORE": (f"SADD @a 1; PEXPIRE @a 1|{_DURING_THE_MOVE} => SUNIONSTORE @c @a @b",),
    "SPOP": ("SADD @s a b c d => SPOP @s 2|",),
    "SORT": ("SADD @s a b c d => SORT @s BY @absent:*|nosort STORE @out",),
    "XADD": ("XADD ~stream IDMPAUTO,producer| MAXLEN,3| * f #",),
    "TS.ADD": (f"{_RULE} => TS.ADD @s * #",),
    "TS.INCRBY": (f"{_RULE} => TS.INCRBY @s|@new #",),
    "APPEND": ("SETRANGE @big 300000 x => APPEND @big y",),
    "ZINCRBY": ("EVAL <big-set-script> 1 @big => ZINCRBY @big 1 #",),
    "ZRANGESTORE": ("EVAL <big-set-script> 1 @big => ZRANGESTORE @out @big # 20",),
    "ZMOVE": ("EVAL <big-set-script> 1 @big => ZMOVE @big @out BYSCORE # inf",),
    "COPY": ("SET @a # => COPY @a @b DB <other-database>",),
    "MOVE": (
        "SET @a # EX,1000| => MOVE @a <other-database>",
        "SET @a #; SELECT <other-database>; RPUSH @a x; SELECT <database> => "
        "MOVE @a <other-database> REPLACE",
        "SELECT <other-database>; SET @a #; SELECT <database> => "
        "SELECT <other-database>; MOVE @a <database>; SELECT <database>",
    ),
    "MIGRATE": ("SET @a # => MIGRATE 127.0.0.1 <sink-port> @a 0 60000 REPLACE",),
    "FCALL": (
        "SET ^a # => FCALL append_across_slots 1 @b ^a",
        "SET !a # => FCALL append_across_slots 1 @b !a",
        "SET @a # => FCALL append_across_slots 1 !b @a",
    ),
    "PUBLISH": ("PUBLISH channel #",),
    "SPUBLISH": ("SPUBLISH @channel #",),
}

# In a cluster, the bus carries these instead of the journal.
MESSAGES = frozenset({"PUBLISH", "SPUBLISH"})

# Pairs of a command that blocks, and the later write that serves it.
SERVED = (
    "BLPOP @l 0 => RPUSH @l a b",
    "BLMOVE @l @out LEFT RIGHT 0 => RPUSH @l a b",
    f"BLMOVEM @l @out {_ENDS} 0 EXACTLY 3 OBO|BULK => RPUSH @l a b; RPUSH @l c d",
    "BLMPOP 0 2 @absent @l RIGHT COUNT 2 => RPUSH @l a b c",
    "BZPOPMIN @z 0 => ZADD @z 1 a 2 b",
    "BZMPOP 0 1 @z MAX => ZADD @z 1 a 2 b",
    "BZMOVE @z @out MIN|MAX 0 COUNT 2 => ZADD @z 1 a 2 b 3 c",
)

# These change what all nodes share, so they wait for the ledger. They run in this order.
SHARED = (
    "FUNCTION FLUSH",
    "FUNCTION RESTORE <library-dump>",
    "FUNCTION DELETE journal",
    "FUNCTION LOAD <library>",
    "FT.CREATE @index PREFIX 1 @document SCHEMA f TAG",
    "FT.ALTER @index SCHEMA ADD g TAG",
    "FT.ALIASADD @alias @index",
    "FT.ALIASUPDATE @alias @index",
    "FT.ALIASDEL @alias",
    "FT.DROPINDEX @index",
    "FT.CREATE @index PREFIX 1 @document SCHEMA f TAG",
    "FT.DROP @index",
)

# Only a whole database's flush travels with a move (SAFETY 21).
FLUSH = "FLUSHDB SYNC|ASYNC|"

# A dump of valkey-bloom: one layer with a capacity of 2, in which all bits are set.
VALKEY_FILTER = bytes.fromhex(
    "0102000000000000000000e03f000000000000e03f0101000000000000002e000000000000000101000000000000"
    "0006000000" + b"0123456789abcdef".hex() * 2 + "ff01000000000000000200000000000000"
)
