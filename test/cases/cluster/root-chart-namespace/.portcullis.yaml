version: 1
clusters:
  - name: prod
    rootCharts: [{path: root, namespace: tools}]
