version: 1
clusters:
  - name: prod
    rootCharts: [{path: platform, valuesFiles: [prod.yaml]}]
