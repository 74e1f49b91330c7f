apiVersion: v2
name: other
version: 1.0.0
