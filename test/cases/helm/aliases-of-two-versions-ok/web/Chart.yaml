apiVersion: v2
name: web
version: 1.0.0
dependencies:
- {name: sub, version: 1.x, repository: "file://../one", alias: one}
- {name: sub, version: 2.x, repository: "file://../two", alias: two}
