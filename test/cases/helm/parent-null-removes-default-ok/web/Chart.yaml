apiVersion: v2
name: web
version: 1.0.0
dependencies:
- {name: sub, version: 1.0.0, repository: "file://../sub"}
