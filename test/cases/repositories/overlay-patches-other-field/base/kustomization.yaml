helmCharts:
  - name: web
    releaseName: web
    valuesInline:
      pullPolicy: always
