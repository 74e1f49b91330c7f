version: 1
ignores:
- {code: RenderFailed, reason: installed by a script}
- {code: ValuesFileUnused, reason: installed by a script}
