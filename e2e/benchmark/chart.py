"""Draws a comparison as an SVG file: a small bar chart for each row, each with its own scale."""

import math
from collections.abc import Mapping, Sequence
from xml.sax.saxutils import escape

from benchmark.contenders import OURS

# Lengths are in pixels.
_COLUMNS = 3
_MARGIN = 20
_PANEL_WIDTH = 290
_NAME_WIDTH = 66
_BAR_WIDTH_MAX = 160
_LINE = 18


def _text(x: float, y: float, text: str, style: str = "") -> str:
    return f'<text x="{x:g}" y="{y:g}"{style}>{escape(text)}</text>'


def _panel(x: int, y: int, title: str, figures: Mapping[str, float]) -> list[str]:
    parts = [_text(x, y, title, ' font-weight="bold"')]
    largest = max(figures.values()) or 1
    for server, figure in figures.items():
        y += _LINE
        width = round(_BAR_WIDTH_MAX * figure / largest, 1)
        colour = "#1f6feb" if server == OURS else "#afb8c1"
        parts += [
            _text(x, y, server),
            f'<rect x="{x + _NAME_WIDTH}" y="{y - 11}" width="{width:g}" height="13" '
            f'fill="{colour}"/>',
            _text(x + _NAME_WIDTH + width + 5, y, f"{figure:.{2 if largest < 50 else 0}f}"),
        ]
    return parts


def svg(title: str, rows: Mapping[str, Mapping[str, float]], notes: Sequence[str]) -> str:
    """`rows` has each server's figure. `notes` are the lines below the panels."""
    panel_height = (max(map(len, rows.values())) + 2) * _LINE
    top = _MARGIN + 3 * _LINE
    bottom = top + math.ceil(len(rows) / _COLUMNS) * panel_height
    width, height = 2 * _MARGIN + _COLUMNS * _PANEL_WIDTH, bottom + len(notes) * _LINE
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}"'
        f' height="{height}"',
        ' font-family="Helvetica, Arial, sans-serif" font-size="12" fill="#1f2328">',
        '<rect width="100%" height="100%" fill="white"/>',  # Keeps a dark page's text readable.
        _text(_MARGIN, _MARGIN + _LINE, title, ' font-size="17" font-weight="bold"'),
    ]
    for index, (row, figures) in enumerate(rows.items()):
        line, column = divmod(index, _COLUMNS)
        parts += _panel(_MARGIN + column * _PANEL_WIDTH, top + line * panel_height, row, figures)
    parts += [_text(_MARGIN, bottom + index * _LINE, note, ' fill="#59636e"')
              for index, note in enumerate(notes)]
    return "\n".join([*parts, "</svg>", ""])
