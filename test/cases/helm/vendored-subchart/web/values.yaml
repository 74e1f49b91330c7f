sub:
  replica: 2
