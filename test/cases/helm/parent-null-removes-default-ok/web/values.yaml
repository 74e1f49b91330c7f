sub: {a: null}
