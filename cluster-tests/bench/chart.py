"""Draws groups of bars as SVG. Each group has its own linear scale, which starts at zero."""

import html

WIDTH, MARGIN, BARS_LEFT, BAR_WIDTH_MAX, BAR_HEIGHT, ROW_HEIGHT, LINE_HEIGHT = (
    760,
    20,
    290,
    310,
    18,
    56,
    18,
)
COLORS, TEXT, MUTED = ("#0b7285", "#adb5bd", "#dee2e6"), "#212529", "#5c636a"


def quantity(value, unit):
    if unit == "s" and value < 1:
        value, unit = 1000 * value, "ms"
    digits = 1 if value < (10 if unit in ("ms", "MB") else 100) else 0
    return f"{value:,.{digits}f}{'' if unit == '%' else ' '}{unit}"


def text(x, y, words, size=13, color=TEXT, weight="normal"):
    return (
        f'<text x="{x}" y="{y}" font-size="{size}" fill="{color}" '
        f'font-weight="{weight}">{html.escape(words)}</text>'
    )


def draw(title, rows, notes):
    """Each row has a `part`, a `title`, a `detail`, a `unit`, and two or three `values` by the name
    of their system."""
    parts, top = [text(MARGIN, 32, title, 17, weight="bold")], 54
    for number, row in enumerate(rows):
        if number == 0 or row["part"] != rows[number - 1]["part"]:
            parts.append(text(MARGIN, top + 14, row["part"], 15, COLORS[0], "bold"))
            top += 28
        parts += [
            text(MARGIN, top + 14, row["title"], 14, weight="bold"),
            text(MARGIN, top + 33, row["detail"], 12, MUTED),
        ]
        for place, (system, value) in enumerate(row["values"].items()):
            y, width = (
                top + place * (BAR_HEIGHT + 2),
                max(1, round(BAR_WIDTH_MAX * value / max(row["values"].values()))),
            )
            parts += [
                f'<rect x="{BARS_LEFT}" y="{y}" width="{width}" height="{BAR_HEIGHT}" '
                f'fill="{COLORS[place]}"/>',
                text(BARS_LEFT + width + 6, y + 14, f"{system}: {quantity(value, row['unit'])}"),
            ]
        top += ROW_HEIGHT + (len(row["values"]) - 2) * (BAR_HEIGHT + 2)
    parts += [
        text(MARGIN, top + 8 + LINE_HEIGHT * line, note, 12, MUTED)
        for line, note in enumerate(notes)
    ]
    height = top + 8 + LINE_HEIGHT * len(notes)
    return "\n".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" '
            f'viewBox="0 0 {WIDTH} {height}" '
            'font-family="Helvetica, Arial, sans-serif">',
            '<rect width="100%" height="100%" fill="white"/>',
            *parts,
            "</svg>\n",
        ]
    )
