legacy: 1
