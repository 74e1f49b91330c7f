domain: a
