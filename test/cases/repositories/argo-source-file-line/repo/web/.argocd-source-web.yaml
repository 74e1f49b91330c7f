helm:
  parameters:
  - name: commit
    value: abc
  - name: replicas
    value: "50"
