region: north
zone: a
