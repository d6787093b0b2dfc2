"""Every command that takes -o has its schema, and no schema is without its command."""

from __future__ import annotations

import unittest

import schemas
from cli.help_pages import commands, flags_in


class Schemas(unittest.TestCase):
    def test_every_output_has_its_schema(self) -> None:
        found = {" ".join(words): schemas.schema_of(words) for words, told in commands([])
                 if "-o" in flags_in(told)}
        self.assertGreater(len(found), 40)
        self.assertEqual([words for words, path in found.items() if path is None], [])
        files = {path.name for path in schemas.SCHEMAS.iterdir()} - {"parts.json"}
        self.assertEqual(files, {path.name for path in found.values()})


if __name__ == "__main__":
    unittest.main()
