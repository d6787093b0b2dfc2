"""Every link between the manual's pages leads somewhere, and the index leads to every page."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PAGES = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]


def links(page):
    # A C++ lambda in a code block looks like a link, but Markdown does not make it one.
    prose = re.sub(r"(?ms)^ *```.*?^ *```", "", page.read_text())
    for path, anchor in re.findall(r"\]\((?!https:)([^)#]*)#?([^)]*)\)", prose):
        yield (page.parent / path).resolve() if path else page, anchor


def anchors(page):
    titles = re.findall(r"(?m)^#+ (.*)", page.read_text())
    return {re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-") for title in titles}


class Links(unittest.TestCase):
    def test_no_link_is_broken(self):
        for page in PAGES:
            for target, anchor in links(page):
                self.assertTrue(target.exists(), f"{page} links to {target}")
                if anchor:
                    self.assertIn(anchor, anchors(target), f"{page} links to {target}")

    def test_the_readme_links_to_the_index_and_the_index_to_every_page(self):
        readme, index = ROOT / "README.md", ROOT / "docs/README.md"
        self.assertIn(index, {target for target, _ in links(readme)})
        self.assertEqual(set(PAGES) - {target for target, _ in links(index)}, {readme, index})

    def test_no_page_writes_the_short_flag_where_it_can_mean_force(self):
        for page in [*PAGES, *ROOT.glob("examples/*.yaml")]:
            self.assertNotRegex(page.read_text(), r"\b(reset|restore|upgrade apply) -f\b", page)
