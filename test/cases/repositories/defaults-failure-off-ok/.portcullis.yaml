version: 1
severity: {RenderFailed: "off", ValuesFileUnused: "off"}
