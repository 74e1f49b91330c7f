shared:
  name: &name x
a: *name
issuer: x
legacy: 1
