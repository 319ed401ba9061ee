"""The stored repositories of backups, and the data that each of them restores.

A repository has a full backup of BEFORE. Its continuous backup then has a slot move, and AFTER.
"""

import os

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "repositories")
KEY_TEXT = "the key of the stored repositories, which is no secret"
BEFORE = {b"a": b"1", b"b": b"2", b"c": b"3"}
AFTER = {b"a": b"1", b"b": b"changed", b"d": b"4"}
