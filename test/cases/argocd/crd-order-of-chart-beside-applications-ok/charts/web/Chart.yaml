apiVersion: v2
name: web
version: 1.0.0
dependencies: [{name: queue, version: 1.0.0}]
