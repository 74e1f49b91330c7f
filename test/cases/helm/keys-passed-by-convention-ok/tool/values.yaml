vault: {path: a, shared: true}
