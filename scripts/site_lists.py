"""A hook of MkDocs for numbered steps with several blocks. GitHub accepts three spaces before a block, and Python-Markdown needs four."""

import re

# A step, with the lines below it that are empty or indented by three spaces.
STEP = re.compile(r"^\d\. .*\n(?:\n*   \S.*\n(?:\n*   .*\n)*)", re.MULTILINE)


def on_page_markdown(markdown, page, config, files):
    def indent(step):
        if "\n\n" not in step[0]:
            return step[0]
        return re.sub(r"(?m)^   ", "    ", step[0]) + "\n"

    return STEP.sub(indent, markdown)
