"""What a command leaves on the screen: as text for a guide, and as a picture for the README."""

import itertools
import re
from html import escape

import pyte

COLUMNS = 90  # wide enough for the remedy that doctor prints
SECRETS = r"\b[a-z0-9]{6}\.[a-z0-9]{16}\b|\b[0-9a-f]{64}\b"
# The lab's machines have cgroup v1 and no time server, and say so at every step.
ABOUT_THE_LAB = re.compile(r"cgroup v1|clock is not synchronized")
CLOCK_RISK = re.compile(r".*\(clock-unsynchronised\).*\n(?:  .*\n)*")
COLORS = {"default": "#d8dee9", "red": "#ff7b72", "green": "#7ee787", "brown": "#e3b341", "blue": "#79c0ff"}
CELL_WIDTH, LINE_HEIGHT, MARGIN = 8.4, 18, 16


def _text(row):
    return "".join(cell.data for cell in row)


def screen_rows(written):
    """Rows of cells, after all cursor movements. The screen is so wide that a long line stays one row."""
    screen = pyte.Screen(1000, written.count("\n") + 2)
    pyte.Stream(screen).feed(CLOCK_RISK.sub("", written))
    lines = (screen.buffer[number] for number in range(screen.cursor.y + 1))
    rows = [[line[column] for column in range(max(line, default=-1) + 1)] for line in lines]
    return [row[: len(_text(row).rstrip())] for row in rows if not ABOUT_THE_LAB.search(_text(row))]


def screen_text(written):
    return re.sub(r"\n{3,}", "\n\n", "\n".join(map(_text, screen_rows(written))).strip("\n"))


def without_secrets(text):
    return re.sub(SECRETS, "…", text)


def _svg_text(cells):
    """Some viewers collapse ordinary spaces, whatever xml:space says."""
    return escape(_text(cells)).replace(" ", "\N{NO-BREAK SPACE}")


def _svg_row(number, row):
    runs = itertools.groupby(row, key=lambda cell: cell.fg)
    spans = "".join(f'<tspan fill="{COLORS[color]}">{_svg_text(cells)}</tspan>' for color, cells in runs)
    return f'<text x="{MARGIN}" y="{MARGIN + LINE_HEIGHT * number}">{spans}</text>\n'


def picture(written, title):
    """An SVG of a terminal window."""
    rows = [row[start : start + COLUMNS] for row in screen_rows(written) for start in range(0, len(row) or 1, COLUMNS)]
    width, height = round(COLUMNS * CELL_WIDTH + 2 * MARGIN), len(rows) * LINE_HEIGHT + 2 * MARGIN
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}" '
        'font-family="Menlo, Consolas, DejaVu Sans Mono, monospace" font-size="14">\n'
        f'<title>{escape(title)}</title>\n<rect width="100%" height="100%" rx="8" fill="#161b22"/>\n'
        f"{''.join(_svg_row(number, row) for number, row in enumerate(rows, 1) if row)}</svg>\n"
    )
