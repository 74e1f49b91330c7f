account: default
database: {secret: "", key: password}
targetPort: 8080
