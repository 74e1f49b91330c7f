one: {a: x}
two: {b: x}
