apiVersion: example.com/v1
kind: Task
metadata: {name: first}
