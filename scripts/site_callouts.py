"""A hook of MkDocs that turns GitHub's call-outs, such as "> [!NOTE]", into admonitions. A first line in bold becomes the title."""

import re

CALLOUT = re.compile(r"^> \[!(NOTE|TIP|IMPORTANT|WARNING|CAUTION)\]\n(?:> \*\*([^*\n]+)\*\*\n)?((?:>.*\n?)*)", re.MULTILINE)
STYLES = {"NOTE": "note", "TIP": "tip", "IMPORTANT": "info", "WARNING": "warning", "CAUTION": "danger"}


def on_page_markdown(markdown, page, config, files):
    def admonition(callout):
        kind, title, body = callout.groups()
        return f'!!! {STYLES[kind]} "{title or kind.capitalize()}"\n' + re.sub(r"(?m)^> ?", "    ", body)

    return CALLOUT.sub(admonition, markdown)
