"""The median pauses as an SVG bar chart."""

from aims import Results, median_pause

TITLE = "Pause in a guest's writes (median; shorter is better)"
LABELS = {"planned move": "Live migration", "LUN under load": "LUN move", "drain": "Storage host drain",
          "standby": "Drain without --wait", "guest killed": "qemu crash", "compute host": "Compute host failure",
          "compute host during migration": "Compute host, migrating", "storage host": "Storage host failure",
          "storage host during migration": "Storage host, migrating", "lost fabric": "Fabric failure"}
SERIES = {"twinsite": ("twinsite", "#0072b2"), "floating": ("twinsite with grants", "#56b4e9"),
          "multipath": ("twinsite with multipath", "#009e73"), "usual": ("stock agents", "#999999")}
WIDTH, LEFT, LONGEST_BAR, ROW = 760, 165, 380, 18  # pixels


def svg(results: Results) -> str:
    groups = {label: {agents: median_pause(results, agents, event) for agents in SERIES if event in results.get(agents, {})}
              for event, label in LABELS.items()}
    longest = max((pause for pauses in groups.values() for pause in pauses.values()), default=1.0)
    shapes, top = [f'<text x="12" y="24" font-weight="bold">{TITLE}</text>'], 30
    for label, pauses in groups.items():
        if pauses:
            top += 12
            shapes.append(f'<text x="12" y="{top + 12}">{label}</text>')
        for agents, pause in pauses.items():
            name, color = SERIES[agents]
            length = LONGEST_BAR * pause / longest
            shapes.append(f'<rect x="{LEFT}" y="{top}" width="{length:.1f}" height="{ROW - 3}" fill="{color}"/>')
            shapes.append(f'<text x="{LEFT + length + 6:.1f}" y="{top + 12}">{pause:.1f} s, {name}</text>')
            top += ROW
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {top + 12}" width="{WIDTH}" role="img" '
        'font-family="sans-serif" font-size="13">',
        f"<title>{TITLE}</title>", '<rect width="100%" height="100%" fill="white"/>', *shapes, "</svg>\n"])
