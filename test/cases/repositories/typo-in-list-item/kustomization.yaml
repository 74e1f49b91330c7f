helmCharts:
  - name: web
    valuesInline:
      hosts:
        - {name: a, timeout: 5, comment: unrelated}
        - {name: b, timout: 5}
      db: {hots: db}
